cmake_minimum_required(VERSION 3.20)

file(STRINGS include/lic.h version_line REGEX "^#define LIC_VERSION ")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" version "${version_line}")
project(lic VERSION ${version} DESCRIPTION "The client for lic license servers" LANGUAGES C)

include(GNUInstallDirs)

if(LIC_MBEDTLS_SOURCE OR LIC_LIBSODIUM_SOURCE)
  message(WARNING "LIC_MBEDTLS_SOURCE and LIC_LIBSODIUM_SOURCE are deprecated: this build uses OpenSSL instead. "
                  "For a private copy of a static OpenSSL, pass -DLIC_BUNDLE_OPENSSL=ON -DOPENSSL_ROOT_DIR=DIR.")
endif()
set(bundles_by_default ON)
if(WIN32)
  # An OpenSSL for Windows usually has only DLLs.
  set(bundles_by_default OFF)
endif()
option(LIC_BUNDLE_OPENSSL "Put a private copy of a static OpenSSL into both libraries" ${bundles_by_default})
option(LIC_BUILD_TESTS "Build the tests, the example and the driver for the conformance suite" OFF)

if(NOT CMAKE_BUILD_TYPE AND CMAKE_SOURCE_DIR STREQUAL PROJECT_SOURCE_DIR)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_C_STANDARD 11)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_C_VISIBILITY_PRESET hidden)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

file(GLOB sources CONFIGURE_DEPENDS src/*/*.c)
set(OPENSSL_USE_STATIC_LIBS ${LIC_BUNDLE_OPENSSL})
find_package(OpenSSL 3.0 REQUIRED)

if(MSVC)
  add_compile_options(/W3 /utf-8)
  add_compile_definitions(_CRT_SECURE_NO_WARNINGS)
else()
  add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wstrict-prototypes)
endif()
if(MINGW)
  # The isfinite of mingw-w64 has a branch for float, which causes this warning.
  add_compile_options(-Wno-float-conversion)
endif()

if(WIN32)
  list(FILTER sources EXCLUDE REGEX "posix\\.c$")
  set(definitions _WIN32_WINNT=0x0a00 WIN32_LEAN_AND_MEAN NOGDI NOUSER LIC_BUILDING_DLL)
  set(system_libraries ws2_32 advapi32 iphlpapi)
elseif(APPLE)
  list(FILTER sources EXCLUDE REGEX "windows\\.c$")
  set(definitions _DARWIN_C_SOURCE)
  set(system_libraries "")
else()
  list(FILTER sources EXCLUDE REGEX "windows\\.c$")
  # glibc knows the first only from 2.19.
  set(definitions _DEFAULT_SOURCE _BSD_SOURCE _POSIX_C_SOURCE=200809L)
  set(system_libraries pthread ${CMAKE_DL_LIBS})
endif()

# The sources are compiled once, for both libraries and for the tests.
add_library(lic_objects OBJECT ${sources})
target_include_directories(lic_objects PUBLIC include src)
target_compile_definitions(lic_objects PUBLIC ${definitions} $<$<BOOL:${LIC_BUNDLE_OPENSSL}>:LIC_BUNDLE_OPENSSL>)
target_link_libraries(lic_objects PUBLIC OpenSSL::SSL OpenSSL::Crypto ${system_libraries})

include(cmake/libraries.cmake)
include(cmake/install.cmake)
if(LIC_BUILD_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
