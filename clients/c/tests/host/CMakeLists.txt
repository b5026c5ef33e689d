# A vendor's project, which uses the installed package.
cmake_minimum_required(VERSION 3.20)
project(host C)

find_package(lic 0.2 REQUIRED)
find_package(OpenSSL REQUIRED)

add_library(host OBJECT host.c)
target_include_directories(host PRIVATE $<TARGET_PROPERTY:lic::lic,INTERFACE_INCLUDE_DIRECTORIES>)
add_executable(host-shared)
target_link_libraries(host-shared host lic::lic OpenSSL::SSL)
add_executable(host-static)
target_link_libraries(host-static host lic::static OpenSSL::SSL)
