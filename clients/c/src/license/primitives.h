// What crypto.c needs from OpenSSL.
#ifndef LIC_LICENSE_PRIMITIVES_H
#define LIC_LICENSE_PRIMITIVES_H

#include <stdbool.h>
#include <stddef.h>

enum { SHA256_BYTES = 32, ED25519_KEY_BYTES = 32, RSA_BITS_MIN = 2048, RSA_BITS_MAX = 8192, RSA_SALT_BYTES = 32 };

struct span {
  const unsigned char *bytes;
  size_t length;
};

bool primitive_start(void);
void primitive_leave_thread(void);

bool primitive_sha256(unsigned char digest[SHA256_BYTES], struct span message);

bool primitive_hmac_sha256(unsigned char digest[SHA256_BYTES], struct span key, struct span message);

/** Whether this is the SubjectPublicKeyInfo of an RSA key of an allowed size, with an exponent above 1. */
bool primitive_is_rsa_key(struct span der);

/** RSA-PSS with SHA-256. False under a key that primitive_is_rsa_key refuses. */
bool primitive_rsa_verifies(struct span der, struct span message, struct span signature);

/** False if the signature's S is not below the group's order. */
bool primitive_ed25519_verifies(const unsigned char point[ED25519_KEY_BYTES], struct span message,
                                struct span signature);

/** Whether OpenSSL offers keys and signatures of the type "ED25519" or "RSA". A FIPS provider may not. */
bool primitive_is_offered(const char *type);

/** A forked child gets other bytes than its parent. */
bool primitive_random(unsigned char *bytes, size_t length);

#endif
