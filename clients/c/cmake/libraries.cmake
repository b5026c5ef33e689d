# The shared and the static library. Only the functions of lic.h are visible in either, so neither OpenSSL nor an
# internal name can clash with the program's.

add_library(lic SHARED)
target_link_libraries(lic PRIVATE lic_objects)
if(WIN32)
  target_link_options(lic PRIVATE -static-libgcc)
else()
  # A name lookup or a destructor of OpenSSL may run after lic_close, so dlclose must leave the code in place.
  target_link_options(lic PRIVATE LINKER:--exclude-libs,ALL LINKER:-z,nodelete LINKER:--gc-sections)
  # Structs carry their size, so the ABI only ever grows.
  set_target_properties(lic PROPERTIES VERSION ${PROJECT_VERSION} SOVERSION 0)
endif()

# An archive has no hidden symbols. So everything is linked into one object, and its other symbols are made local.
set(whole "${CMAKE_CURRENT_BINARY_DIR}/lic${CMAKE_C_OUTPUT_EXTENSION}")
if(LIC_BUNDLE_OPENSSL)
  set(bundled "${OPENSSL_SSL_LIBRARY}" "${OPENSSL_CRYPTO_LIBRARY}")
endif()
if(WIN32)
  # The directives would export the functions from the program. The linker needs mingw's .refptr symbols to be global.
  set(localize --remove-section=.drectve --keep-global-symbol=.refptr.*)
else()
  # -d turns OpenSSL's common symbols into definitions, which can be local.
  set(link_options -d)
endif()
add_custom_command(
  OUTPUT "${whole}"
  COMMAND "${CMAKE_LINKER}" -r ${link_options} -o "${whole}" "$<TARGET_OBJECTS:lic_objects>" ${bundled}
  COMMAND "${CMAKE_OBJCOPY}" --wildcard --keep-global-symbol=lic_* ${localize} "${whole}"
  DEPENDS lic_objects "$<TARGET_OBJECTS:lic_objects>"
  COMMAND_EXPAND_LISTS VERBATIM)
add_library(lic_static STATIC "${whole}")
set_target_properties(lic_static PROPERTIES OUTPUT_NAME lic EXPORT_NAME static LINKER_LANGUAGE C)
if(NOT LIC_BUNDLE_OPENSSL)
  target_link_libraries(lic_static INTERFACE OpenSSL::SSL OpenSSL::Crypto)
endif()
target_link_libraries(lic_static INTERFACE ${system_libraries})

foreach(library lic lic_static)
  target_include_directories(${library} INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
                                                  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
endforeach()
add_library(lic::lic ALIAS lic)
add_library(lic::static ALIAS lic_static)
