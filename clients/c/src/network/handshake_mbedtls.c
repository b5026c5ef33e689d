// Replaces the three steps of Mbed TLS's handshake that authenticate the server (RFC 8446, 4.2.3, 4.4.2 and 4.4.3);
// cmake/mbedtls.cmake renames the originals. Those refuse certificates that sites use: with an Ed25519 or RSA-PSS key,
// from an Ed25519 CA, or with an unknown critical extension. The welcome vouches for the certificate, so the handshake
// only has to prove that the server has its key.
#include <ssl_misc.h>

#include "base/buffer.h"
#include "network/certificate_mbedtls.h"

static int refuse(mbedtls_ssl_context *ssl, unsigned char alert) {
  mbedtls_ssl_pend_fatal_alert(ssl, alert, MBEDTLS_ERR_SSL_HANDSHAKE_FAILURE);
  return MBEDTLS_ERR_SSL_HANDSHAKE_FAILURE;
}

static unsigned char *write_uint16(unsigned char *at, size_t value) {
  *at++ = (unsigned char)(value >> 8U);
  *at++ = (unsigned char)value;
  return at;
}

static size_t read_number(const unsigned char *bytes, size_t length) {
  size_t value = 0;
  for (size_t i = 0; i < length; i++) value = value << 8U | bytes[i];
  return value;
}

int mbedtls_ssl_write_sig_alg_ext(mbedtls_ssl_context *ssl, unsigned char *buf, const unsigned char *end,
                                  size_t *out_len) {
  const size_t list_length = SCHEME_COUNT * sizeof(uint16_t);
  *out_len = 6 + list_length;
  if (end - buf < (ptrdiff_t)*out_len) return MBEDTLS_ERR_SSL_BUFFER_TOO_SMALL;
  unsigned char *at = write_uint16(buf, MBEDTLS_TLS_EXT_SIG_ALG);
  at = write_uint16(at, 2 + list_length);
  at = write_uint16(at, list_length);
  for (size_t i = 0; i < SCHEME_COUNT; i++) at = write_uint16(at, certificate_scheme(i));
  mbedtls_ssl_tls13_set_hs_sent_ext_mask(ssl, MBEDTLS_TLS_EXT_SIG_ALG);
  return 0;
}

/** Keeps the first certificate, and ignores the rest of the chain. */
int mbedtls_ssl_tls13_process_certificate(mbedtls_ssl_context *ssl) {
  // An empty context, the length of the chain, and the length of its first certificate.
  enum { HEADER_BYTES = 1 + 3 + 3 };
  unsigned char *body = NULL;
  size_t length = 0;
  int error = mbedtls_ssl_tls13_fetch_handshake_msg(ssl, MBEDTLS_SSL_HS_CERTIFICATE, &body, &length);
  if (error != 0) return error;
  bool has_header = length > HEADER_BYTES && body[0] == 0 && read_number(body + 1, 3) == length - 4;
  size_t first_length = has_header ? read_number(body + 4, 3) : 0;
  if (first_length == 0 || first_length > length - HEADER_BYTES) return refuse(ssl, MBEDTLS_SSL_ALERT_MSG_DECODE_ERROR);
  struct buffer *certificate = mbedtls_ssl_get_user_data_p(ssl);
  buffer_add(certificate, body + HEADER_BYTES, first_length);
  if (certificate->has_failed) return MBEDTLS_ERR_SSL_ALLOC_FAILED;
  return mbedtls_ssl_add_hs_msg_to_checksum(ssl, MBEDTLS_SSL_HS_CERTIFICATE, body, length);
}

static bool is_transcript_signed(mbedtls_ssl_context *ssl, size_t scheme, struct span signature) {
  // Its zero byte is signed too.
  static const char label[] = "TLS 1.3, server CertificateVerify";
  enum { SPACES = 64, PREFIX_BYTES = SPACES + sizeof label };
  unsigned char content[PREFIX_BYTES + MBEDTLS_MD_MAX_SIZE];
  memset(content, ' ', SPACES);
  memcpy(content + SPACES, label, sizeof label);
  size_t length = 0;
  mbedtls_md_type_t hash = (mbedtls_md_type_t)ssl->handshake->ciphersuite_info->mac;
  const struct buffer *certificate = mbedtls_ssl_get_user_data_p(ssl);
  struct span der = {(const unsigned char *)certificate->bytes, certificate->length};
  return mbedtls_ssl_get_handshake_transcript(ssl, hash, content + PREFIX_BYTES, MBEDTLS_MD_MAX_SIZE, &length) == 0 &&
         certificate_verifies(der, scheme, (struct span){content, PREFIX_BYTES + length}, signature);
}

int mbedtls_ssl_tls13_process_certificate_verify(mbedtls_ssl_context *ssl) {
  // The scheme, and the length of the signature.
  enum { HEADER_BYTES = 2 + 2 };
  unsigned char *body = NULL;
  size_t length = 0;
  int error = mbedtls_ssl_tls13_fetch_handshake_msg(ssl, MBEDTLS_SSL_HS_CERTIFICATE_VERIFY, &body, &length);
  if (error != 0) return error;
  if (length < HEADER_BYTES || read_number(body + 2, 2) != length - HEADER_BYTES) {
    return refuse(ssl, MBEDTLS_SSL_ALERT_MSG_DECODE_ERROR);
  }
  if (!is_transcript_signed(ssl, read_number(body, 2), (struct span){body + HEADER_BYTES, length - HEADER_BYTES})) {
    return refuse(ssl, MBEDTLS_SSL_ALERT_MSG_DECRYPT_ERROR);
  }
  return mbedtls_ssl_add_hs_msg_to_checksum(ssl, MBEDTLS_SSL_HS_CERTIFICATE_VERIFY, body, length);
}
