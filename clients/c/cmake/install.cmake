# Installs the headers, the libraries, and their descriptions for CMake and pkg-config. The result can be moved.

include(CMakePackageConfigHelpers)

set(package_directory "${CMAKE_INSTALL_LIBDIR}/cmake/lic")
install(TARGETS ${libraries} EXPORT lic-targets)
install(DIRECTORY include/ TYPE INCLUDE)
install(FILES LICENSE README.md TYPE DOC)
# A source archive has its own copy of the repository's changelog.
if(EXISTS "${PROJECT_SOURCE_DIR}/CHANGELOG.md")
  install(FILES CHANGELOG.md TYPE DOC)
else()
  install(FILES ../../CHANGELOG.md TYPE DOC OPTIONAL)
endif()
install(DIRECTORY examples TYPE DOC)
install(EXPORT lic-targets NAMESPACE lic:: DESTINATION "${package_directory}")

configure_file(cmake/lic-config.cmake.in lic-config.cmake @ONLY)
write_basic_package_version_file(lic-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(FILES "${PROJECT_BINARY_DIR}/lic-config.cmake" "${PROJECT_BINARY_DIR}/lic-config-version.cmake"
        DESTINATION "${package_directory}")

file(RELATIVE_PATH pc_includedir "${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig" "${CMAKE_INSTALL_FULL_INCLUDEDIR}")
list(TRANSFORM system_libraries PREPEND -l OUTPUT_VARIABLE pc_libraries)
if(NOT LIC_BUNDLE_OPENSSL)
  list(PREPEND pc_libraries -lssl -lcrypto)
endif()
list(APPEND pc_libraries ${static_link_options})
list(JOIN pc_libraries " " pc_libraries)
configure_file(cmake/lic.pc.in lic.pc @ONLY)
install(FILES "${PROJECT_BINARY_DIR}/lic.pc" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig")
