/* The loops of `numpy.matmul` for float32 and float64, with SIMD.
 *
 * Each lane computes one element of the result and adds its terms in order, as numpy does without
 * BLAS (src/umath/matmul.c.src). So the bits are those of numpy's own loop, on every engine. */

#include "numpy.h"

/* A tile of the result has `ROWS` rows of two vectors, and stays in registers. The operands are
 * copied in blocks that fit the processor's cache, in the order in which tiles read them. */
enum { ROWS = 4, TILE_BYTES = 32, BLOCK_ROWS = 64, BLOCK_TERMS = 256, BLOCK_COLUMNS = 256 };

/* The steps are in bytes. */
typedef struct {
    char *at;
    int row_step, column_step;
} Matrix;

static int min(int a, int b) { return a < b ? a : b; }

static Matrix from(Matrix matrix, int row, int column) {
    matrix.at += row * matrix.row_step + column * matrix.column_step;
    return matrix;
}

/* Such functions are compiled once for each `size` of an element. */
#define GENERIC SIMD __attribute__((always_inline)) static inline

typedef double Doubles __attribute__((vector_size(16), aligned(4), may_alias));
typedef float Floats __attribute__((vector_size(16)));

GENERIC Doubles add_product(int size, Doubles sum, Doubles vector, const char *factor) {
#pragma STDC FP_CONTRACT OFF
    if (size == sizeof(double)) return sum + vector * *(double *)factor;
    return (Doubles)((Floats)sum + (Floats)vector * *(float *)factor);
}

/* Interleaves the rows in groups. The last row is repeated to fill the last group. */
GENERIC void pack(int size, char *to, Matrix matrix, int rows, int terms, int group) {
    for (int first = 0; first < rows; first += group)
        for (int term = 0; term < terms; term++)
#pragma unroll
            for (int i = 0; i < group; i++, to += size)
                __builtin_memcpy(to, from(matrix, min(first + i, rows - 1), term).at, size);
}

/* Adds at least one term to the sums of a tile. */
GENERIC void add_terms(int size, Doubles *tile, const char *a, const Doubles *b, int terms) {
    Doubles sums[2 * ROWS];
#pragma unroll
    for (int i = 0; i < 2 * ROWS; i++) sums[i] = tile[i];
#pragma nounroll
    do {
#pragma unroll
        for (int i = 0; i < 2 * ROWS; i++)
            sums[i] = add_product(size, sums[i], b[i % 2], a + i / 2 * size);
        a += ROWS * size, b += 2;
    } while (--terms);
#pragma unroll
    for (int i = 0; i < 2 * ROWS; i++) tile[i] = sums[i];
}

/* Multiplies two packed blocks. Except for the first terms, it continues the sums in `c`. */
GENERIC void multiply_blocks(int size, const char *a, const char *b, Matrix c, int rows, int terms,
                             int columns, bool is_first) {
    for (int column = 0; column < columns; column += TILE_BYTES / size)
        for (int row = 0; row < rows; row += ROWS) {
            Doubles tile[2 * ROWS];
#pragma unroll
            for (int i = 0; i < 2 * ROWS; i++) tile[i] = (Doubles){};
            int height = min(ROWS, rows - row), width = min(TILE_BYTES / size, columns - column);
            Matrix own = {(char *)tile, TILE_BYTES, size}, part = from(c, row, column);
            for (int i = 0; i < height && !is_first; i++)
                for (int j = 0; j < width; j++)
                    __builtin_memcpy(from(own, i, j).at, from(part, i, j).at, size);
            int bytes = terms * size;
            add_terms(size, tile, a + row * bytes, (Doubles *)(b + column * bytes), terms);
            for (int i = 0; i < height; i++)
                for (int j = 0; j < width; j++)
                    __builtin_memcpy(from(part, i, j).at, from(own, i, j).at, size);
        }
}

/* The parameters are those of `matmul` in numpy_integers.c. False if numpy's own loop should run:
 * for vectors and thin matrices, copying costs more than SIMD saves. */
GENERIC bool multiply(int size, char **at, const int *n, const int *s) {
    if (n[1] < ROWS || n[2] < ROWS || n[3] < ROWS) return false;
    int row_bytes = min(n[2], BLOCK_TERMS) * size;
    char *left = malloc((BLOCK_ROWS + BLOCK_COLUMNS) * row_bytes);
    if (!left) return false;
    char *right = left + BLOCK_ROWS * row_bytes;
    for (int h = 0; h < n[0]; h++) {
        Matrix a = {at[0] + h * s[0], s[3], s[4]}, transposed_b = {at[1] + h * s[1], s[6], s[5]};
        Matrix c = {at[2] + h * s[2], s[7], s[8]};
        for (int j = 0; j < n[3]; j += BLOCK_COLUMNS)
            for (int k = 0; k < n[2]; k += BLOCK_TERMS) {
                int columns = min(BLOCK_COLUMNS, n[3] - j), terms = min(BLOCK_TERMS, n[2] - k);
                pack(size, right, from(transposed_b, j, k), columns, terms, TILE_BYTES / size);
                for (int i = 0; i < n[1]; i += BLOCK_ROWS) {
                    int rows = min(BLOCK_ROWS, n[1] - i);
                    pack(size, left, from(a, i, k), rows, terms, ROWS);
                    multiply_blocks(size, left, right, from(c, i, j), rows, terms, columns, !k);
                }
            }
    }
    free(left);
    return true;
}

static Loop *plain_floats, *plain_doubles;

SIMD static void multiply_floats(char **at, const int *sizes, const int *steps, void *data) {
    if (!multiply(sizeof(float), at, sizes, steps)) plain_floats(at, sizes, steps, data);
}

SIMD static void multiply_doubles(char **at, const int *sizes, const int *steps, void *data) {
    if (!multiply(sizeof(double), at, sizes, steps)) plain_doubles(at, sizes, steps, data);
}

Object *use_simd_products(Object *, Object *) {
    replace_loop("matmul", NPY_FLOAT, multiply_floats, &plain_floats);
    replace_loop("matmul", NPY_DOUBLE, multiply_doubles, &plain_doubles);
    return NONE;
}
