// What a client shows, and whom it trusts, as its files said when they last made sense. New connections use renewed files,
// while a pair that is half copied, or gone, ends no connections.
#pragma once

#include <memory>
#include <string>

#include "shared/net/http.hpp"

namespace holdfast::net {

// The files' texts; empty where there is no such file.
struct TlsTexts {
    std::string ca;
    std::string certificate;
    std::string key;
    TlsTexts() = default;
    TlsTexts(const TlsTexts&) = delete;
    TlsTexts& operator=(const TlsTexts&) = delete;
    ~TlsTexts();
};

class ClientTls {
public:
    explicit ClientTls(TlsFiles files) : files_{std::move(files)} {}

    // Reads the files again if they have changed. Null if they have never made sense: whoever connects with them learns why.
    [[nodiscard]] std::shared_ptr<const TlsTexts> texts();

private:
    TlsFiles files_;
    std::string seen_;  // their stamps
    std::shared_ptr<const TlsTexts> texts_;
};

// Changes whenever the file is replaced or written.
[[nodiscard]] std::string stamp_of(const std::string& file);
// Changes whenever one of the files is replaced or written.
[[nodiscard]] std::string stamps_of(const TlsFiles& files);

}  // namespace holdfast::net
