"""The judge of intent: a plain map of what the operator has asked for. It knows no precedence between sources: the later
instruction counts, and a key's own value comes before a default."""
import dataclasses
import functools
import hashlib
import json
import pathlib

from harness.scrypt_keystores import PASSWORD, aes_ctr, secret


@dataclasses.dataclass
class Intent:
    defaults: dict
    own: dict  # the settings of each installed key
    disabled: set = dataclasses.field(default_factory=set)

    def signers(self):
        return self.own.keys() - self.disabled

    def value(self, key, setting):
        return self.own[key].get(setting, self.defaults[setting])

    def silently_absent(self, due, attested, reported):
        """The keys that should have attested and did not, although no instance reports that they are stopped."""
        return (due & self.signers()) - attested - reported

    def differences(self, listed):
        """The keys for which an instance's list disagrees."""
        return (self.signers() ^ listed.keys()) | {key for key in self.signers() & listed.keys() for setting in self.defaults
                                                   if listed[key].get(setting) != self.value(key, setting)}


@functools.cache
def _decrypt(text, password):
    crypto = json.loads(text)["crypto"]
    kdf = crypto["kdf"]["params"]
    salt = bytes.fromhex(kdf["salt"])
    derived = (hashlib.pbkdf2_hmac("sha256", password, salt, kdf["c"]) if "c" in kdf
               else hashlib.scrypt(password, salt=salt, n=kdf["n"], r=kdf["r"], p=kdf["p"], maxmem=1 << 30))
    return aes_ctr(derived[:16], bytes.fromhex(crypto["cipher"]["params"]["iv"]), bytes.fromhex(crypto["cipher"]["message"]))


def can_decrypt(key, index, *folders):
    """Whether one of the folders has the secret of the simulator's validator `index`, by EIP-2335 and without the product."""
    return any(_decrypt(file.read_text(), file.with_suffix(".txt").read_bytes()) == secret(index)
               for folder in folders for file in pathlib.Path(folder).rglob(key + ".json") if file.with_suffix(".txt").exists())


def backup_has(key, index, folder):
    """Like can_decrypt(), for a backup under PASSWORD."""
    return _decrypt(pathlib.Path(folder, key + ".json").read_text(), PASSWORD) == secret(index)
