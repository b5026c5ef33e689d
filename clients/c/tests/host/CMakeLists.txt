# A vendor's project, which uses the installed package.
cmake_minimum_required(VERSION 3.20)
project(host C CXX)
set(CMAKE_CXX_STANDARD 17)

find_package(lic 0.2 REQUIRED)
find_package(OpenSSL REQUIRED)

add_library(host OBJECT borrows.c callbacks.c disks.c forks.c host.c paid.c process.c sources.c stores.c system.c users.c)
target_compile_definitions(host PRIVATE _GNU_SOURCE)
target_compile_options(host PRIVATE -fopenmp)
target_link_libraries(host PUBLIC m -fopenmp)
target_include_directories(host PRIVATE $<TARGET_PROPERTY:lic::lic,INTERFACE_INCLUDE_DIRECTORIES>)
add_executable(host-shared)
target_link_libraries(host-shared host lic::lic OpenSSL::SSL)
add_executable(host-static)
target_link_libraries(host-static host lic::static OpenSSL::SSL)

add_library(plug-in MODULE plug_in.cpp)
target_link_libraries(plug-in lic::static)
add_executable(loader loader.cpp)
set_target_properties(loader PROPERTIES ENABLE_EXPORTS ON)
