// A posting function for lic_options::post that uses libcurl 7.66 or newer. Copy both files into your product.
#ifndef LIC_EXAMPLES_CURL_POST_H
#define LIC_EXAMPLES_CURL_POST_H

#include <lic.h>

#ifdef __cplusplus
extern "C" {
#endif

/** It needs no context. With a libcurl before 7.84, call curl_global_init() before lic_open(). */
int32_t post_with_curl(void *context, lic_post *post);

#ifdef __cplusplus
}
#endif

#endif
