/* The data has pages of its own, because the emulator is slow to write to a page with code. */
OUTPUT_FORMAT(binary)
SECTIONS {
  .text 0x7c00 : { *(.boot) *(.text*) *(.rodata*) }
  .data ALIGN(4096) : { *(.data*) *(.bss*) }
  /DISCARD/ : { *(*) }
}
ASSERT(. <= 0x7c00 + 32 * 512, "the boot sector loads only 31 more sectors")
