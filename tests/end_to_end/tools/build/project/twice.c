/* The project's library. */

int twice(int number) { return 2 * number; }
