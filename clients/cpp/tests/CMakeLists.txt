# Builds the C++ programs against the installed package, with any system's compiler.
cmake_minimum_required(VERSION 3.20)
project(lic_cpp_tests C CXX)
set(CMAKE_CXX_STANDARD 17)

find_package(lic REQUIRED)
find_package(Threads REQUIRED)
foreach(name on_a_triad without_servers)
  add_executable(${name} ${name}.cpp)
  target_link_libraries(${name} lic::lic Threads::Threads)
endforeach()
