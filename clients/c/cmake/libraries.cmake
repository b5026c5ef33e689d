# The shared and the static library. Only the functions of lic.h are visible in either, so neither the TLS library nor
# an internal name can clash with the program's.

if(APPLE AND CMAKE_CROSSCOMPILING)
  # CMake asks the host whether macOS has @rpath. Without this, the install name would be a path of the build.
  set(CMAKE_SHARED_LIBRARY_RUNTIME_C_FLAG -Wl,-rpath,)
endif()

function(add_shared_library name)
  add_library(${name} SHARED)
  target_link_libraries(${name} PRIVATE lic_objects)
  if(APPLE)
    target_link_options(${name} PRIVATE LINKER:-dead_strip)
    # zig refuses this option, so it needs an OpenSSL that was compiled with hidden visibility.
    if(LIC_BUNDLE_OPENSSL AND NOT ZIG)
      target_link_options(${name} PRIVATE LINKER:-exported_symbol,_lic_*)
    endif()
  elseif(WIN32)
    target_link_options(${name} PRIVATE $<$<C_COMPILER_ID:GNU>:-static-libgcc>)
  else()
    file(GENERATE OUTPUT exports.map CONTENT "{ global: lic_*; local: *; };\n")
    target_link_options(${name} PRIVATE "LINKER:--version-script,${CMAKE_CURRENT_BINARY_DIR}/exports.map"
                                        LINKER:-Bsymbolic LINKER:--gc-sections)
  endif()
endfunction()

add_shared_library(lic)
add_library(lic::lic ALIAS lic)
set(libraries lic)
if(NOT WIN32)
  # Structs carry their size, so the ABI only ever grows, and the soname stays liblic.so.0. The file's name begins with
  # the soname, because packaging scripts copy liblic.so.0*. It also grows with each release, because ldconfig links to
  # the highest one. So version 1.2.3 is liblic.so.0.102.3.
  math(EXPR file_minor "100 * ${PROJECT_VERSION_MAJOR} + ${PROJECT_VERSION_MINOR}")
  set_target_properties(lic PROPERTIES SOVERSION 0 VERSION 0.${file_minor}.${PROJECT_VERSION_PATCH}
                                       MACHO_CURRENT_VERSION ${PROJECT_VERSION})
elseif(MINGW AND CMAKE_C_COMPILER_ID STREQUAL "Clang")
  # MinGW's liblic.dll once more as lic.dll and lic.lib, since LLVM writes import libraries in MSVC's format.
  add_shared_library(lic_for_msvc)
  set_target_properties(lic_for_msvc PROPERTIES OUTPUT_NAME lic PREFIX "" IMPORT_PREFIX "" IMPORT_SUFFIX .lib)
  install(TARGETS lic_for_msvc)
endif()

# The static library needs a linker that can merge objects, which Microsoft's can't.
if(NOT DEFINED LIC_PARTIAL_LINKER AND (MINGW OR NOT WIN32))
  set(LIC_PARTIAL_LINKER "${CMAKE_LINKER}")
endif()
if(LIC_PARTIAL_LINKER)
  include(cmake/static-library.cmake)
  list(APPEND libraries lic_static)
endif()

foreach(library ${libraries})
  target_include_directories(${library} INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
                                                  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
endforeach()

# All that an installation needs, without the tests.
add_custom_target(lic_libraries DEPENDS ${libraries} $<TARGET_NAME_IF_EXISTS:lic_for_msvc>)
