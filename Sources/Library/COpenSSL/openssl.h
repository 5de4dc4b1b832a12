// The system's OpenSSL, 1.1.1 or later (`libssl-dev` on Debian), with functions for what are macros there, which Swift cannot call.
#pragma once

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

// Connections speak TLS 1.3 alone, none takes up an earlier one's keys, and idle ones hold no buffers; 0 if that cannot be.
static inline int tls_restrict(SSL_CTX *context) {
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  return SSL_CTX_set_num_tickets(context, 0) && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
}

// The certificate that the other end showed, which the caller is to free; or null.
static inline X509 *tls_peer_certificate(const SSL *session) { return SSL_get_peer_certificate(session); }

// Which library failed last, and why.
static inline int tls_failed_library(void) { return ERR_GET_LIB(ERR_peek_last_error()); }
static inline int tls_failure(void) { return ERR_GET_REASON(ERR_peek_last_error()); }
