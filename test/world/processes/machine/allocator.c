/* Linked with jemalloc. Passes pointers between its own functions and the standard ones, as Redis does. */

#include <malloc.h>
#include <stdlib.h>

void *mallocx(size_t size, int flags);
size_t sallocx(const void *memory, int flags);

int main(void) {
  void *own = mallocx(1000, 0), *standard = malloc(1000);
  int agree = malloc_usable_size(own) == sallocx(standard, 0);
  free(own);
  return !agree;
}
