#include "network/certificate_mbedtls.h"

#include <mbedtls/asn1.h>
#include <mbedtls/oid.h>
#include <mbedtls/pk.h>
#include <string.h>

enum key_kind { KEY_UNKNOWN, KEY_EC, KEY_ED25519, KEY_RSA, KEY_RSA_PSS };

static const struct scheme {
  uint16_t code;
  enum key_kind kind;
  mbedtls_md_type_t hash;
} schemes[SCHEME_COUNT] = {
    {0x0403, KEY_EC, MBEDTLS_MD_SHA256},      {0x0503, KEY_EC, MBEDTLS_MD_SHA384},
    {0x0603, KEY_EC, MBEDTLS_MD_SHA512},      {0x0807, KEY_ED25519, MBEDTLS_MD_NONE},
    {0x0804, KEY_RSA, MBEDTLS_MD_SHA256},     {0x0805, KEY_RSA, MBEDTLS_MD_SHA384},
    {0x0806, KEY_RSA, MBEDTLS_MD_SHA512},     {0x0809, KEY_RSA_PSS, MBEDTLS_MD_SHA256},
    {0x080A, KEY_RSA_PSS, MBEDTLS_MD_SHA384}, {0x080B, KEY_RSA_PSS, MBEDTLS_MD_SHA512},
};

struct public_key {
  enum key_kind kind;
  /** For an EC key the SubjectPublicKeyInfo, which names the curve. For the others only the key inside it. */
  struct span encoded;
};

size_t certificate_scheme(size_t index) { return schemes[index].code; }

static bool enter_sequence(unsigned char **at, const unsigned char **end) {
  size_t length = 0;
  if (mbedtls_asn1_get_tag(at, *end, &length, MBEDTLS_ASN1_CONSTRUCTED | MBEDTLS_ASN1_SEQUENCE) != 0) return false;
  *end = *at + length;
  return true;
}

static bool skip_field(unsigned char **at, const unsigned char *end) {
  size_t length = 0;
  if (*at == end || mbedtls_asn1_get_tag(at, end, &length, **at) != 0) return false;
  *at += length;
  return true;
}

static enum key_kind kind_of(const mbedtls_asn1_buf *algorithm) {
  if (MBEDTLS_OID_CMP(MBEDTLS_OID_EC_ALG_UNRESTRICTED, algorithm) == 0) return KEY_EC;
  if (MBEDTLS_OID_CMP(MBEDTLS_OID_ED25519, algorithm) == 0) return KEY_ED25519;
  if (MBEDTLS_OID_CMP(MBEDTLS_OID_PKCS1_RSA, algorithm) == 0) return KEY_RSA;
  return MBEDTLS_OID_CMP(MBEDTLS_OID_RSASSA_PSS, algorithm) == 0 ? KEY_RSA_PSS : KEY_UNKNOWN;
}

/** RFC 5280, 4.1: the key follows an optional version, the serial number, algorithm, issuer, validity and subject. */
static bool find_key(struct public_key *key, struct span der) {
  unsigned char *at = (unsigned char *)der.bytes;
  const unsigned char *end = der.bytes + der.length;
  bool is_certificate = enter_sequence(&at, &end);
  if (!is_certificate || !enter_sequence(&at, &end) || at == end) return false;
  for (int fields = *at == MBEDTLS_ASN1_INTEGER ? 5 : 6; fields > 0; fields--) {
    if (!skip_field(&at, end)) return false;
  }
  const unsigned char *info = at;
  mbedtls_asn1_buf algorithm;
  mbedtls_asn1_buf parameters;
  size_t length = 0;
  if (!enter_sequence(&at, &end) || mbedtls_asn1_get_alg(&at, end, &algorithm, &parameters) != 0 ||
      mbedtls_asn1_get_bitstring_null(&at, end, &length) != 0) {
    return false;
  }
  key->kind = kind_of(&algorithm);
  key->encoded = key->kind == KEY_EC ? (struct span){info, (size_t)(end - info)} : (struct span){at, length};
  return true;
}

static bool verifies(struct span encoded, const struct scheme *scheme, struct span message, struct span signature) {
  if (scheme->kind == KEY_ED25519) {
    return encoded.length == ED25519_KEY_BYTES && primitive_ed25519_verifies(encoded.bytes, message, signature);
  }
  const mbedtls_md_info_t *hash = mbedtls_md_info_from_type(scheme->hash);
  unsigned char digest[MBEDTLS_MD_MAX_SIZE];
  unsigned char digest_length = mbedtls_md_get_size(hash);
  const mbedtls_pk_rsassa_pss_options pss = {.mgf1_hash_id = scheme->hash, .expected_salt_len = digest_length};
  bool is_ec = scheme->kind == KEY_EC;
  mbedtls_pk_context key;
  mbedtls_pk_init(&key);
  bool is_valid = mbedtls_pk_parse_public_key(&key, encoded.bytes, encoded.length) == 0 &&
                  mbedtls_md(hash, message.bytes, message.length, digest) == 0 &&
                  mbedtls_pk_verify_ext(is_ec ? MBEDTLS_PK_ECDSA : MBEDTLS_PK_RSASSA_PSS, is_ec ? NULL : &pss, &key,
                                        scheme->hash, digest, digest_length, signature.bytes, signature.length) == 0;
  mbedtls_pk_free(&key);
  return is_valid;
}

bool certificate_verifies(struct span der, size_t scheme_code, struct span message, struct span signature) {
  struct public_key key;
  if (!find_key(&key, der)) return false;
  for (const struct scheme *scheme = schemes; scheme < schemes + SCHEME_COUNT; scheme++) {
    if (scheme->code == scheme_code)
      return scheme->kind == key.kind && verifies(key.encoded, scheme, message, signature);
  }
  return false;
}
