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
# Without libcurl, the driver refuses the option `activation`.
if(NOT CMAKE_CROSSCOMPILING)
  find_package(CURL)
endif()
if(CURL_FOUND)
  target_sources(driver PRIVATE ../examples/curl_post.c)
  target_compile_definitions(driver PRIVATE HAS_CURL)
  target_link_libraries(driver CURL::libcurl)
  # libcurl has the system's OpenSSL, and must not find the private copy in the driver.
  target_link_options(driver PRIVATE $<$<PLATFORM_ID:Linux>:LINKER:--exclude-libs,libssl.a:libcrypto.a>)
endif()
add_test_program(unit ${unit_sources} scene.c)
if(NOT WIN32)
  target_link_libraries(unit m)
endif()
add_test_program(api ${api_sources})

# These need no server, so ctest can run them on any system.
foreach(group json text arguments engine silence storm processes proxy holders hosted tally crowd)
  add_test(NAME ${group} COMMAND unit ${group})
endforeach()
foreach(group coverage settings host-ids proxies local-decisions local-time local-stores license-texts access-proofs)
  add_test(NAME ${group} COMMAND unit ${group} "${PROJECT_SOURCE_DIR}/../../packages/core/vectors/${group}.json")
endforeach()
add_test(NAME system COMMAND api system)
add_test(NAME boot COMMAND api boot)
add_test(NAME trial COMMAND api trial)
set_property(TEST trial PROPERTY ENVIRONMENT "LIC_TRIAL=${CMAKE_CURRENT_SOURCE_DIR}/trial.lic" LIC_SERVERS=
                                 LIC_VENDOR_KEY=ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w)

# The linkers of Apple and Microsoft have no --wrap.
if(NOT APPLE AND NOT MSVC)
  file(GLOB scenario_sources CONFIGURE_DEPENDS scenarios/*.c)
  add_test_program(scenarios ${scenario_sources})
  # scenarios/system.c replaces these.
  foreach(name system_now thread_start thread_join thread_is_current condition_wait crypto_random_id crypto_random_up_to)
    target_link_options(scenarios PRIVATE LINKER:--wrap=${name})
  endforeach()
endif()

if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  add_test_program(allocations allocations/main_posix.c)
  add_test_program(activation-allocations allocations/activation_posix.c)
  target_link_options(activation-allocations PRIVATE LINKER:--wrap=calloc LINKER:--wrap=realloc)
endif()

if(LIC_BUILD_FUZZERS)
  add_test_program(fuzz fuzz/fuzz.c fuzz/local.c scene.c)
  target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
endif()
