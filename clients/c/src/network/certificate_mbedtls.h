// Verifies signatures of TLS 1.3 with the key in an X.509 certificate. Nothing else in the certificate is interpreted.
#ifndef LIC_NETWORK_CERTIFICATE_MBEDTLS_H
#define LIC_NETWORK_CERTIFICATE_MBEDTLS_H

#include "license/primitives.h"

enum { SCHEME_COUNT = 10 };

/** The code of a supported SignatureScheme (RFC 8446, 4.2.3). */
size_t certificate_scheme(size_t index);

/** False also if the scheme is unknown, or is for another kind of key. */
bool certificate_verifies(struct span der, size_t scheme_code, struct span message, struct span signature);

#endif
