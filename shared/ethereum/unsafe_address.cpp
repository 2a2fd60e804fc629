#include "shared/ethereum/unsafe_address.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace holdfast::ethereum {

namespace {

constexpr auto kTestAccounts = std::to_array<std::string_view>({
    // The first accounts of the default mnemonic of Kurtosis's ethereum-package.
    "0x8943545177806ed17b9f23f0a21ee5948ecaa776",
    "0xe25583099ba105d9ec0a67f5ae86d90e50036425",
    "0x614561d2d143621e126e87831aef287678b442b8",
    "0xf93ee4cf8c6c40b329b0c0626f28333c132cf241",
    "0x802dcbe1b1a97554b4f50db5119e37e8e7336417",
    "0xae95d8da9244c37cac0a3e16ba966a8e852bb6d6",
    "0x2c57d1cfc6d5f8e4182a56b4cf75421472ebaea4",
    "0x741bfe4802ce1c4b5b00f9df2f5f179a1c89171a",
    "0xc3913d4d8bab4914328651c2eae817c8b78e1f4c",
    "0x65d08a056c17ae13370565b04cf77d2afa1cb9fa",
    "0x3e95dfbbaf6b348396e6674c7871546dcc568e56",
    "0x5918b2e647464d4743601a865753e64c8059dc4f",
    "0x589a698b7b7da0bec545177d3963a2741105c7c9",
    "0x4d1cb4eb7969f8806e2caac0cbbb71f88c8ec413",
    "0xf5504ce2bcc52614f121aff9b93b2001d92715ca",
    "0xf61e98e7d47ab884c244e39e031978e33162ff4b",
    "0xf1424826861ffbbd25405f5145b5e50d0f1bfc90",
    "0xfdce42116f541fc8f7b0776e2b30832bd5621c85",
    "0xd9211042f35968820a3407ac3d80c725f8f75c14",
    "0xd8f3183def51a987222d845be228e0bbb932c222",
    // Likewise for Hardhat and Anvil.
    "0xf39fd6e51aad88f6f4ce6ab8827279cfffb92266",
    "0x70997970c51812dc3a010c7d01b50e0d17dc79c8",
    "0x3c44cdddb6a900fa2b585dd299e03d12fa4293bc",
    "0x90f79bf6eb2c4f870365e785982e1f101e93b906",
    "0x15d34aaf54267db7d7c367839aaf71a00a2c6a65",
    "0x9965507d1a55bcc2695c58ba16fb37d819b0a4dc",
    "0x976ea74026e726554db657fa54763abd0c3a0aa9",
    "0x14dc79964da2c08b23698b3d3cc7ca32193d9955",
    "0x23618e81e3f5cdf7f54c3d65f7fbc0abf5b21e8f",
    "0xa0ee7a142d267c1f36714e4a8f75612f20a79720",
    "0xbcd4042de499d14e55001ccbb24a551f3b954096",
    "0x71be63f3384f5fb98995898a86b02fb2426c5788",
    "0xfabb0ac9d68b0b445fb7357272ff202c5651694a",
    "0x1cbd3b2770909d4e10f157cabc84c7264073c9ec",
    "0xdf3e18d64bc6a983f673ab319ccae4f1a57c7097",
    "0xcd3b766ccdd6ae721141f452c550ca635964ce71",
    "0x2546bcd3c84621e976d8185a91a922ae77ecec30",
    "0xbda5747bfd65f08deb54cb465eb87d40e51b197e",
    "0xdd2fd4581271e230360230f9337d5c0430bf44c0",
    "0x8626f6940e2eb28930efb4cef49b2d1f2c9c1199",
    // Ganache.
    "0x90f8bf6a479f320ead074411a4b0e7944ea8c9c1",
    "0xffcf8fdee72ac11b5c542428b35eef5769c409f0",
    "0x22d491bde2303f2f43325b2108d26f1eaba1e32b",
    "0xe11ba2b4d45eaed5996cd0823791e0c93114882d",
    "0xd03ea8624c8c5987235048901fb614fdca89b117",
    "0x95ced938f7991cd0dfcb48f0a06a40fa1af46ebc",
    "0x3e5e9111ae8eb78fe1cc3bb8915d5d461f3ef9a9",
    "0x28a8746e75304c0780e011bed21c72cd78cd535e",
    "0xaca94ef8bd5ffee41947b4585a84bda5a3d3da6e",
    "0x1df62f291b2e969fb0849d99d9ce41e2f137006e",
    // Truffle.
    "0x627306090abab3a6e1400e9345bc60c78a8bef57",
    "0xf17f52151ebef6c7334fad080c5704d77216b732",
    "0xc5fdf4076b8f3a5357c5e395ab970b5b54098fef",
    "0x821aea9a577a9b44299b9c15c88cf3087f3b5544",
    "0x0d1d4e623d10f9fba5db95830f7d3839406c6af2",
    "0x2932b7a2355d6fecc4b5c0b6bd44cc31df247a2e",
    "0x2191ef87e392377ec08e7c08eb105ef5448eced5",
    "0x0f4f2ac550a1b4e2280d04c21cea7ebd822934b5",
    "0x6330a553fc93768f612722bb8c2ec78ac90b3bbc",
    "0x5aeda56215b167893e80b4fe645ba6d5bab767de",
    // The first test vector of BIP-39.
    "0x9858effd232b4033e47d90003d41ec34ecaeda94",
    "0x6fac4d18c912343bf86fa7049364dd4e424ab9c0",
    "0xb6716976a3ebe8d39aceb04372f22ff8e6802d7a",
    "0xf3f50213c1d2e255e4b2bad430f8a38eef8d718e",
    "0x51ca8ff9f1c0a99f88e86b8112ea3237f55374ca",
    // The private keys 1 to 5.
    "0x7e5f4552091a69125d5dfcb7b8c2659029395bdf",
    "0x2b5ad5c4795c026514f8317c7a215e218dccd6cf",
    "0x6813eb9362372eef6200f3b1dbc3f819671cba69",
    "0x1eff47bc3a10a45d4b230b5d10e37751fe6aa718",
    "0xe1ab8145f7e55dc933d51a18c793f901a3a0b276",
    // The development accounts of geth, Besu, Prysm's devnet guide and ethereum/tests.
    "0x71562b71999873db5b286df957af199ec94617f7",
    "0xfe3b557e8fb62b89f4916b721be55ceb828dbd73",
    "0x123463a4b065722e99115d6c222f267d9cabb524",
    "0xa94f5374fce5edbc8e2a8697c15331677e6ebf0b",
});

// Of the API specifications, of older versions of this project's manual, and of Lighthouse's and Nimbus's manuals.
constexpr auto kExampleAddresses = std::to_array<std::string_view>(
    {"0xabcf8e0d4e9587369b2301d0790347320302cc09", "0x71c7656ec7ab88b098defb751b7401b5f6d8976f",
     "0x25c4a76e7d118705e7ea2e9b7d8c59930d8acd3b", "0x70e47c843e0f6ab0991a3189c28f2957eb6d3842"});

// The last is mainnet's deposit contract.
constexpr auto kBurnAddresses =
    std::to_array<std::string_view>({"0xdead000000000000000000000000000000000000", "0xdead000000000000000042069420694206942069",
                                     "0xdeaddeaddeaddeaddeaddeaddeaddeaddeaddead", "0xdeadbeefdeadbeefdeadbeefdeadbeefdeadbeef",
                                     "0xeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee", "0xffffffffffffffffffffffffffffffffffffffff",
                                     "0x00000000219ab540356cbb839cbe05303d7705fa"});
// Nobody can find the key of an address with this many zeros. They include 0x00..01 and 0x00..dead.
constexpr std::string_view kBurnPrefix = "0x00000000000000000000000000000000";

std::string_view why_unsafe(std::string_view address) {
    const auto is_among = [address](const auto& list) { return std::ranges::find(list, address) != list.end(); };
    if (is_among(kTestAccounts)) return "a well-known test account: its private key is public, so anyone can spend from it";
    if (is_among(kExampleAddresses)) return "an example address from a manual, not your own";
    if (is_among(kBurnAddresses) || address.starts_with(kBurnPrefix)) return "a burn address: nobody can spend from it";
    return {};
}

}  // namespace

std::optional<UnsafeAddress> find_unsafe_address(const Address& address, const PublicNetwork* network) {
    if (network == nullptr) return std::nullopt;
    const std::string text = to_hex(address);
    const std::string_view why = why_unsafe(text);
    if (why.empty()) return std::nullopt;
    return UnsafeAddress{text + " is " + std::string{why}, network->name == "mainnet" || network->name == "gnosis"};
}

}  // namespace holdfast::ethereum
