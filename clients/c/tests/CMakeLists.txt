add_executable(hold ../examples/hold.c)
target_link_libraries(hold lic::lic)

# These also use the library's internals.
function(add_test_program name)
  add_executable(${name} ${ARGN})
  target_include_directories(${name} PRIVATE .)
  target_link_libraries(${name} lic_objects)
endfunction()

file(GLOB unit_sources CONFIGURE_DEPENDS unit/*.c)
file(GLOB api_sources CONFIGURE_DEPENDS api/*.c)
add_test_program(driver driver/main.c driver/commands.c)
add_test_program(unit ${unit_sources} scene.c)
target_link_libraries(unit m)
add_test_program(api ${api_sources})

file(GLOB scenario_sources CONFIGURE_DEPENDS scenarios/*.c)
add_test_program(scenarios ${scenario_sources})
# scenarios/system.c replaces these.
foreach(name system_now thread_start thread_join thread_is_current condition_wait crypto_random_id crypto_random_up_to)
  target_link_options(scenarios PRIVATE LINKER:--wrap=${name})
endforeach()

if(LIC_BUILD_FUZZERS)
  add_test_program(fuzz fuzz/fuzz.c scene.c)
  target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
endif()
