cmake_minimum_required(VERSION 3.20)

file(STRINGS include/lic.h version_line REGEX "^#define LIC_VERSION ")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" version "${version_line}")
project(lic VERSION ${version} DESCRIPTION "The client for lic license servers" LANGUAGES C)

include(CMakeDependentOption)
include(GNUInstallDirs)

cmake_dependent_option(LIC_BUNDLE_OPENSSL "Put a private copy of OpenSSL into both libraries" ON "NOT WIN32" OFF)
option(LIC_BUILD_TESTS "Build the tests, the example and the driver for the conformance suite" OFF)

if(NOT CMAKE_BUILD_TYPE AND CMAKE_SOURCE_DIR STREQUAL PROJECT_SOURCE_DIR)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_C_STANDARD 11)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_C_VISIBILITY_PRESET hidden)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wstrict-prototypes)

set(OPENSSL_USE_STATIC_LIBS ${LIC_BUNDLE_OPENSSL})
find_package(OpenSSL 3.0 REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS src/*/*.c)
if(WIN32)
  list(FILTER sources EXCLUDE REGEX "posix\\.c$")
  set(definitions _WIN32_WINNT=0x0A00 WIN32_LEAN_AND_MEAN NOGDI NOUSER LIC_BUILDING_DLL)
  set(system_libraries ws2_32 advapi32 iphlpapi)
  # The isfinite of mingw-w64 has a branch for float, which causes this warning.
  add_compile_options(-Wno-float-conversion)
else()
  list(FILTER sources EXCLUDE REGEX "windows\\.c$")
  set(definitions _DEFAULT_SOURCE)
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
