# Settings for CMake 3.21 and later, which reads the variable CMAKE_TOOLCHAIN_FILE.

set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR wasm32)
# Programs can run on this machine.
set(CMAKE_CROSSCOMPILING FALSE)

set(CMAKE_C_COMPILER "${CMAKE_CURRENT_LIST_DIR}/bin/cc")
set(CMAKE_CXX_COMPILER "${CMAKE_CURRENT_LIST_DIR}/bin/c++")
# CMake would otherwise try to change the search path in an installed file, which must be ELF.
set(CMAKE_SKIP_RPATH TRUE)
set(CMAKE_INSTALL_PREFIX "$ENV{MANYHANDS_PREFIX}" CACHE PATH "Where later builds find libraries")
set(CMAKE_INSTALL_LIBDIR lib CACHE STRING "Folder of libraries in the prefix")

# Headers and libraries come from earlier builds, from the runtime and from the project itself.
set(CMAKE_FIND_ROOT_PATH
    "$ENV{MANYHANDS_PREFIX}" "${CMAKE_CURRENT_LIST_DIR}" "${CMAKE_SOURCE_DIR}" "${CMAKE_BINARY_DIR}")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
