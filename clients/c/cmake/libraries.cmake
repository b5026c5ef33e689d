# The shared and the static library. Only the functions of lic.h are visible in either, so neither OpenSSL nor an
# internal name can clash with the program's.

add_library(lic SHARED)
target_link_libraries(lic PRIVATE lic_objects)
if(WIN32)
  target_link_options(lic PRIVATE -static-libgcc)
else()
  target_link_options(lic PRIVATE LINKER:--exclude-libs,ALL LINKER:-Bsymbolic-functions LINKER:--gc-sections)
  # Structs carry their size, so the ABI only ever grows.
  set_target_properties(lic PROPERTIES VERSION ${PROJECT_VERSION} SOVERSION 0)
endif()

# Hidden symbols of an archive can still clash. So everything is linked into one object, whose other symbols are local.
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
  # A hidden reference hides the definition too. So a plug-in neither exports the functions nor calls those of its host.
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS include/lic.h)
  file(READ include/lic.h header)
  string(REGEX MATCHALL "\nLIC_API [^(]+" references "${header}")
  list(TRANSFORM references REPLACE ".*[ *](lic_[a-z_]+)$" "__asm__(\".hidden \\1\")")
  file(GENERATE OUTPUT hidden.c CONTENT "${references};\n")
  add_library(lic_hidden OBJECT "${CMAKE_CURRENT_BINARY_DIR}/hidden.c")
  set(hidden_target lic_hidden)
  set(hidden "$<TARGET_OBJECTS:lic_hidden>")
  # The same for the inline functions of lic.hpp, which a host may export too.
  set(static_link_options -Wl,-Bsymbolic-functions)
endif()
add_custom_command(
  OUTPUT "${whole}"
  COMMAND "${CMAKE_LINKER}" -r ${link_options} -o "${whole}" "$<TARGET_OBJECTS:lic_objects>" ${hidden} ${bundled}
  COMMAND "${CMAKE_OBJCOPY}" --wildcard --keep-global-symbol=lic_* ${localize} "${whole}"
  DEPENDS lic_objects "$<TARGET_OBJECTS:lic_objects>" ${hidden_target} ${hidden}
  COMMAND_EXPAND_LISTS VERBATIM)
add_library(lic_static STATIC "${whole}")
set_target_properties(lic_static PROPERTIES OUTPUT_NAME lic EXPORT_NAME static LINKER_LANGUAGE C)
if(NOT LIC_BUNDLE_OPENSSL)
  target_link_libraries(lic_static INTERFACE OpenSSL::SSL OpenSSL::Crypto)
endif()
target_link_libraries(lic_static INTERFACE ${system_libraries})
target_link_options(lic_static INTERFACE ${static_link_options})

foreach(library lic lic_static)
  target_include_directories(${library} INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
                                                  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
endforeach()
add_library(lic::lic ALIAS lic)
add_library(lic::static ALIAS lic_static)
