# Hidden symbols of an archive can still clash. So everything is linked into one object, whose other symbols are local.

set(whole "${CMAKE_CURRENT_BINARY_DIR}/lic${CMAKE_C_OUTPUT_EXTENSION}")
set(parts "$<TARGET_OBJECTS:lic_objects>")
set(part_targets lic_objects)
if(LIC_BUNDLE_OPENSSL)
  list(APPEND parts "${OPENSSL_SSL_LIBRARY}" "${OPENSSL_CRYPTO_LIBRARY}")
endif()

set(merge ${LIC_PARTIAL_LINKER} -r)
set(localize COMMAND "${CMAKE_OBJCOPY}" "${whole}" --wildcard --keep-global-symbol=lic_*)
if(APPLE)
  # Apple's linker does both steps. The compiler runs it for each architecture.
  set(merge "${CMAKE_C_COMPILER}" -r -nostdlib -Wl,-exported_symbol,_lic_*)
  foreach(architecture ${CMAKE_OSX_ARCHITECTURES})
    list(APPEND merge -arch ${architecture})
  endforeach()
  if(CMAKE_OSX_DEPLOYMENT_TARGET)
    list(APPEND merge -mmacosx-version-min=${CMAKE_OSX_DEPLOYMENT_TARGET})
  endif()
  set(localize "")
elseif(WIN32)
  # The directives would export the functions from the program. The linker needs mingw's .refptr symbols to be global.
  list(APPEND localize --remove-section=.drectve --keep-global-symbol=.refptr.*)
  # From this section of clang, the GNU linker would make a program that Windows refuses.
  list(APPEND localize --remove-section=.llvm_addrsig)
else()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS include/lic.h)
  file(READ include/lic.h header)
  string(REGEX MATCHALL "\nLIC_API [^(]+" functions "${header}")
  list(TRANSFORM functions REPLACE ".*[ *](lic_[a-z_]+)$" "\\1")
  if(ZIG)
    # Drops what the functions don't reach.
    list(TRANSFORM functions PREPEND --undefined= OUTPUT_VARIABLE roots)
    list(APPEND merge --gc-sections ${roots})
    list(APPEND localize --strip-unneeded)
  else()
    # Turns OpenSSL's common symbols into definitions, which can be local.
    list(APPEND merge -d)
  endif()
  # A hidden reference hides the definition too. So a plug-in neither exports the functions nor calls those of its host.
  list(TRANSFORM functions REPLACE ".+" "__asm__(\".hidden \\0\")" OUTPUT_VARIABLE references)
  file(GENERATE OUTPUT hidden.c CONTENT "${references};\n")
  add_library(lic_hidden OBJECT "${CMAKE_CURRENT_BINARY_DIR}/hidden.c")
  list(APPEND parts "$<TARGET_OBJECTS:lic_hidden>")
  list(APPEND part_targets lic_hidden)
  # The same for the inline functions of lic.hpp, which a host may export too.
  set(static_link_options -Wl,-Bsymbolic-functions)
endif()
add_custom_command(
  OUTPUT "${whole}"
  COMMAND ${merge} -o "${whole}" ${parts}
  ${localize}
  DEPENDS ${part_targets} ${parts}
  COMMAND_EXPAND_LISTS VERBATIM)

add_library(lic_static STATIC "${whole}")
add_library(lic::static ALIAS lic_static)
set_target_properties(lic_static PROPERTIES OUTPUT_NAME lic EXPORT_NAME static LINKER_LANGUAGE C)
if(NOT LIC_BUNDLE_OPENSSL)
  target_link_libraries(lic_static INTERFACE OpenSSL::SSL OpenSSL::Crypto)
endif()
target_link_libraries(lic_static INTERFACE ${system_libraries})
target_link_options(lic_static INTERFACE ${static_link_options})
