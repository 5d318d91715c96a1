#include <stdbool.h>
#include <stdint.h>

static inline void out8(uint16_t port, uint8_t value) { asm volatile("out %0, %1" : : "a"(value), "d"(port)); }
static inline void out16(uint16_t port, uint16_t value) { asm volatile("out %0, %1" : : "a"(value), "d"(port)); }
static inline void out32(uint16_t port, uint32_t value) { asm volatile("out %0, %1" : : "a"(value), "d"(port)); }

static inline uint8_t in8(uint16_t port) {
  uint8_t value;
  asm volatile("in %1, %0" : "=a"(value) : "d"(port));
  return value;
}

static inline uint16_t in16(uint16_t port) {
  uint16_t value;
  asm volatile("in %1, %0" : "=a"(value) : "d"(port));
  return value;
}

static inline uint32_t in32(uint16_t port) {
  uint32_t value;
  asm volatile("in %1, %0" : "=a"(value) : "d"(port));
  return value;
}

/* Returns false if there is no network card. */
bool start_network(void);
void serve_network(void);

/* Returns the HTTP status. */
const char *respond(const char *request);
