# Builds for 64-bit Windows on Linux: cmake --toolchain cmake/mingw-w64.cmake -DOPENSSL_ROOT_DIR=...
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR AMD64)
set(CMAKE_C_COMPILER x86_64-w64-mingw32-gcc)
