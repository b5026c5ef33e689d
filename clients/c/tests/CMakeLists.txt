add_executable(hold ../examples/hold.c)
target_link_libraries(hold lic::lic)

# These also use the library's internals.
add_executable(driver driver/main.c driver/commands.c)
target_link_libraries(driver lic_objects)
