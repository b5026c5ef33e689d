# Compiles the parts of Mbed TLS and libsodium that the client needs, as the target lic_third_party.

set(mbedtls "${LIC_MBEDTLS_SOURCE}/library")
set(sodium "${LIC_LIBSODIUM_SOURCE}/src/libsodium")
if(NOT EXISTS "${mbedtls}/psa_crypto_driver_wrappers_no_static.c" OR NOT EXISTS "${sodium}/include/sodium.h")
  message(FATAL_ERROR "LIC_MBEDTLS_SOURCE and LIC_LIBSODIUM_SOURCE must name unpacked releases of Mbed TLS 3.6 and libsodium.")
endif()

set(mbedtls_files
    aes aesce aesni asn1parse asn1write bignum bignum_core chacha20 chachapoly cipher cipher_wrap constant_time ecdh
    ecdsa ecp ecp_curves gcm md oid pk pk_ecc pk_wrap pkparse platform_util poly1305 psa_crypto psa_crypto_aead
    psa_crypto_cipher psa_crypto_client psa_crypto_driver_wrappers_no_static psa_crypto_ecp psa_crypto_hash
    psa_crypto_mac psa_crypto_rsa psa_crypto_slot_management psa_util rsa rsa_alt_helpers sha256 sha512 ssl_ciphersuites
    ssl_client ssl_msg ssl_tls ssl_tls13_client ssl_tls13_generic ssl_tls13_keys x509 x509_crt)
list(TRANSFORM mbedtls_files REPLACE ".+" "${mbedtls}/\\0.c")
set(sodium_files
    crypto_core/ed25519/ref10/ed25519_ref10 crypto_hash/sha512/cp/hash_sha512_cp crypto_sign/ed25519/ref10/open
    crypto_sign/ed25519/ref10/sign crypto_verify/sodium/verify)
list(TRANSFORM sodium_files REPLACE ".+" "${sodium}/\\0.c")

add_library(lic_third_party STATIC ${mbedtls_files} ${sodium_files})
target_include_directories(lic_third_party SYSTEM PUBLIC "${LIC_MBEDTLS_SOURCE}/include" "${mbedtls}" "${sodium}/include")
target_include_directories(lic_third_party PRIVATE src "${sodium}/include/sodium")
target_compile_definitions(lic_third_party PUBLIC MBEDTLS_CONFIG_FILE="network/config_mbedtls.h" SODIUM_STATIC
                           PRIVATE CONFIGURED=1)
set_target_properties(lic_third_party PROPERTIES C_EXTENSIONS ON COMPILE_WARNING_AS_ERROR OFF)
if(NOT WIN32)
  target_compile_options(lic_third_party PRIVATE -ffunction-sections -fdata-sections)
elseif(MINGW AND CMAKE_C_COMPILER_ID STREQUAL "Clang")
  # Otherwise its variables get global .refptr symbols, which the linker would merge with those of a program's Mbed TLS.
  target_compile_options(lic_third_party PRIVATE -fno-auto-import)
endif()

# src/network/handshake_mbedtls.c defines these instead. If a new version moves one, the link fails.
function(replace_function file name)
  set_property(SOURCE "${mbedtls}/${file}" APPEND PROPERTY COMPILE_DEFINITIONS ${name}=replaced_${name})
endfunction()
replace_function(ssl_tls.c mbedtls_ssl_write_sig_alg_ext)
replace_function(ssl_tls13_generic.c mbedtls_ssl_tls13_process_certificate)
replace_function(ssl_tls13_generic.c mbedtls_ssl_tls13_process_certificate_verify)
