cmake_minimum_required(VERSION 3.21)
project(tool C)

include(CheckFunctionExists)
check_function_exists(strdup HAVE_STRDUP)
check_function_exists(fork HAVE_FORK)
check_function_exists(popen HAVE_POPEN)
find_library(HAVE_NATIVE_LIBRARY resolv)
find_package(ZLIB REQUIRED)
file(WRITE "${CMAKE_BINARY_DIR}/long.c" "int main(void) { return sizeof(long); }")
try_run(LONG_BYTES IS_COMPILED "${CMAKE_BINARY_DIR}" "${CMAKE_BINARY_DIR}/long.c")
file(CONFIGURE OUTPUT config.h CONTENT [[
#cmakedefine HAVE_STRDUP
#cmakedefine HAVE_FORK
#cmakedefine HAVE_POPEN
#cmakedefine HAVE_NATIVE_LIBRARY
#define LONG_BYTES @LONG_BYTES@
]])

add_executable(generate generate.c)
add_custom_command(OUTPUT words.h COMMAND generate "${CMAKE_SOURCE_DIR}/words.txt" words.h)
add_library(twice SHARED twice.c)
install(TARGETS twice)
add_executable(tool tool.c words.h)
target_include_directories(tool PRIVATE "${CMAKE_BINARY_DIR}")
target_link_libraries(tool twice ZLIB::ZLIB)
