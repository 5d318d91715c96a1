/*
 * A guest without an operating system, for QEMU's emulator. It prints B on the serial port when it boots, a dot twice a
 * second, and S when it obeys the power button. With a network card, it serves HTTP on every port:
 *
 *   PUT /orders/N  writes block N, and responds when the disk has it
 *   GET /orders/N  responds with 404 unless the disk has block N
 *   PUT /deaf      ignores the power button until the next boot
 *   PUT /erroring  responds with 500 until the next boot
 *   PUT /busy      keeps changing half of its memory
 *   PUT /frozen    halts, like a kernel that hangs
 *
 * It then also keeps a counter on its disk, and prints X if a second copy has changed it or a write was lost.
 */
#include "guest.h"

enum { SERIAL = 0x3f8, ACPI_STATUS = 0x600, ACPI_ENABLE = 0x602, ACPI_CONTROL = 0x604 };
enum { POWER_BUTTON = 0x100, POWER_OFF = 0x2000, BIOS_TICKS = 0x46c, TICKS_PER_DOT = 9 };
enum { READ = 0x4200, WRITE = 0x4300, COUNTER_BLOCK = 63, FIRST_ORDER_BLOCK = 64, ORDER_BLOCKS = 31500 };
enum { MIB = 1 << 20, PAGE = 4096, BUSY_MIB = 32 };

static bool is_deaf = IS_DEAF, is_erroring, is_busy, is_frozen;
static uint32_t block[128];

/* The BIOS does not enable the write cache of a virtio disk. */
static bool transfer(uint16_t command, uint32_t number) {
  uint32_t request[] = {0x10010, (uint32_t)block, number, 0};
  bool has_failed;
  asm volatile("int $0x13" : "+a"(command), "=@ccc"(has_failed) : "d"(0x80), "S"(request) : "memory");
  return !has_failed;
}

/* Returns the rest of the text, or null if it does not start with the prefix. */
static const char *after(const char *text, const char *prefix) {
  while (*prefix)
    if (*text++ != *prefix++) return 0;
  return text;
}

const char *respond(const char *request) {
  if (is_erroring) return "500 Error";
  if (after(request, "PUT /deaf ")) is_deaf = true;
  if (after(request, "PUT /erroring ")) is_erroring = true;
  if (after(request, "PUT /busy ")) is_busy = true;
  if (after(request, "PUT /frozen ")) is_frozen = true;
  const char *digit = after(request + 3, " /orders/");
  if (!digit) return "200 OK";
  uint32_t order = 0;
  while (*digit >= '0' && *digit <= '9') order = 10 * order + *digit++ - '0';
  block[0] = order;
  if (!transfer(after(request, "PUT") ? WRITE : READ, FIRST_ORDER_BLOCK + order % ORDER_BLOCKS)) return "500 Error";
  return block[0] == order ? "200 OK" : "404 Not Found";
}

static void advance_counter(void) {
  static uint32_t written;
  if (!transfer(READ, COUNTER_BLOCK)) return;
  if (written && block[0] != written) out8(SERIAL, 'X');
  block[0]++;
  written = transfer(WRITE, COUNTER_BLOCK) ? block[0] : 0;
}

/* The emulator does not enforce the segment limits of real mode. */
static void change_memory(uint32_t mib) {
  for (uint32_t offset = 0; offset < mib * MIB; offset += PAGE) ++*(volatile uint32_t *)(2 * MIB + offset);
}

static void halt(void) {
  for (;;) asm volatile("cli; hlt");
}

int main(void) {
  out16(ACPI_ENABLE, POWER_BUTTON);
  change_memory(FILLED_MIB);
  bool has_network = start_network();
  out8(SERIAL, 'B');
  for (uint32_t last = 0; is_deaf || !(in16(ACPI_STATUS) & POWER_BUTTON);) {
    uint32_t now = *(volatile uint32_t *)BIOS_TICKS / TICKS_PER_DOT;
    if (now != last) {
      last = now;
      out8(SERIAL, '.');
      if (has_network) advance_counter();
      if (is_busy) change_memory(BUSY_MIB);
    }
    if (has_network) serve_network();
    if (is_frozen) halt();
    asm volatile("sti; hlt; cli");
  }
  out8(SERIAL, 'S');
  out16(ACPI_CONTROL, POWER_OFF);
  halt();
}
