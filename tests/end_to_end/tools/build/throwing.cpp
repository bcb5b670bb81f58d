// An exception of the standard library passes a destructor and a thread, in a region of OpenMP.
// Then `cin` goes back to the second line.

#include <future>
#include <iostream>
#include <string>

static_assert(_OPENMP);

struct Guard {
    ~Guard() { std::cout << "left "; }
};

static int parse(const std::string &line) {
    Guard guard;
    return std::stoi(line);
}

int main() {
#pragma omp parallel num_threads(4)
    for (std::string line; std::getline(std::cin, line);) {
        try {
            std::cout << std::async(std::launch::async, parse, line).get() << '\n';
        } catch (const std::invalid_argument &) {
            std::cout << "no number\n";
        }
    }
    std::cin.clear();
    std::cin.seekg(2).get();
    std::cout << std::cin.unget().tellg() << ' ';
    std::cout << std::cin.seekg(1, std::ios::cur).rdbuf();
}
