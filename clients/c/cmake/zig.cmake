# Builds for any platform on Linux, with zig and LLVM's binary tools:
#   cmake --toolchain cmake/zig.cmake -DZIG=/path/to/zig -DZIG_TARGET=aarch64-linux-gnu.2.17 -DOPENSSL_ROOT_DIR=...
set(CMAKE_TRY_COMPILE_PLATFORM_VARIABLES ZIG ZIG_TARGET)
set(CMAKE_C_COMPILER "${ZIG}" cc -target ${ZIG_TARGET})
# zig adds debug information and a sanitizer unless it is told not to.
set(CMAKE_C_FLAGS_INIT "-g0 -fno-sanitize=undefined")
set(CMAKE_SHARED_LINKER_FLAGS_INIT -s)
string(REGEX MATCH "^[^-]+" CMAKE_SYSTEM_PROCESSOR "${ZIG_TARGET}")
find_program(CMAKE_AR llvm-ar REQUIRED)
find_program(CMAKE_RANLIB llvm-ranlib REQUIRED)

if(ZIG_TARGET MATCHES "windows")
  set(CMAKE_SYSTEM_NAME Windows)
  # The static library has to work with both C runtimes of MinGW, whose own printf functions differ.
  string(APPEND CMAKE_C_FLAGS_INIT " -D__USE_MINGW_ANSI_STDIO=1")
  # zig compiles MinGW's runtime for each set of flags, in minutes. These share that of CMake's first probe.
  set(CMAKE_SHARED_LINKER_FLAGS_INIT -O2)
  set(CMAKE_EXE_LINKER_FLAGS_INIT -O2)
  # LLVM can't merge objects for Windows.
  find_program(LIC_PARTIAL_LINKER x86_64-w64-mingw32-ld REQUIRED)
  find_program(CMAKE_OBJCOPY x86_64-w64-mingw32-objcopy REQUIRED)
elseif(ZIG_TARGET MATCHES "macos")
  set(CMAKE_SYSTEM_NAME Darwin)
  set(CMAKE_SYSTEM_VERSION 20)
  # CMake insists on this tool, but needs it only if the installed name differs.
  set(CMAKE_INSTALL_NAME_TOOL false)
  # Only Apple's linker makes hidden symbols local.
  set(LIC_PARTIAL_LINKER "")
else()
  set(CMAKE_SYSTEM_NAME Linux)
  string(APPEND CMAKE_C_FLAGS_INIT " -fstack-protector-strong")
  set(LIC_PARTIAL_LINKER "${ZIG}" ld.lld)
  find_program(CMAKE_OBJCOPY llvm-objcopy REQUIRED)
endif()
