/* A driver for QEMU's ne2k_pci, with ARP, UDP echo, and a stateless TCP for requests that fit in one segment. */
#include "guest.h"

/* The card's registers. STATION and CURRENT are in the second bank. */
enum { COMMAND, RING_START, RING_STOP, BOUNDARY, SEND_PAGE, SEND_COUNT, EVENTS = 7, DMA_ADDRESS, DMA_COUNT = 10 };
enum { RECEIVE_MODE = 12, EVENT_MASK = 15, DATA, STATION = 1, CURRENT = 7 };
enum { RUN = 0x22, SEND = 0x26, SECOND_BANK = 0x62, STOPPED_SECOND_BANK = 0x61, ACCEPT_BROADCASTS = 4, RECEIVED = 1 };
/* The card's memory, in pages of 256 bytes. */
enum { SEND_BUFFER = 0x40, RING_FIRST = 0x46, RING_END = 0xc0 };
enum { PCI_ID = 0, PCI_PORTS = 0x10, PCI_INTERRUPT = 0x3c, NE2000 = 0x802910ec };
/* Offsets in a frame. */
enum { TYPE = 12, ARP_OPERATION = 20, ARP_SENDER = 22, ARP_TARGET = 32 };
enum { IP = 14, IP_LENGTH = 16, PROTOCOL = 23, IP_SUM = 24, SOURCE = 26, DESTINATION = 30, PORTS = 34 };
enum { SEQUENCE = 38, ACKNOWLEDGED = 42, TCP_LENGTH = 46, FLAGS = 47, WINDOW = 48, TCP_SUM = 50, PAYLOAD = 54 };
enum { IPV4 = 0x800, ARP = 0x806, TCP = 6, UDP = 17, FIN = 1, SYN = 2, RST = 4, ACK = 16 };

extern char wake[];
static const uint8_t address[4] = {ADDRESS};
static uint8_t frame[1536], mac[6], interrupt, next_page = RING_FIRST;
static uint16_t card;

static uint32_t get(int at, int size) { return size ? get(at, size - 1) << 8 | frame[at + size - 1] : 0; }

static void put(int at, int size, uint32_t value) {
  for (; size--; value >>= 8) frame[at + size] = value;
}

static void copy(int at, const void *from, int size) {
  while (size--) frame[at + size] = ((const uint8_t *)from)[size];
}

static int append(int at, const char *text) {
  while (*text) frame[at++] = *text++;
  return at;
}

static void swap_neighbors(int at, int size) {
  uint32_t first = get(at, size);
  put(at, size, get(at + size, size));
  put(at + size, size, first);
}

static bool is_own_address(int at) { return *(uint32_t *)(frame + at) == *(const uint32_t *)address; }

static void set_pair(int low, uint16_t value) {
  out8(card + low, value);
  out8(card + low + 1, value >> 8);
}

static void read_card(int from, uint8_t *to, int size) {
  set_pair(DMA_ADDRESS, from);
  set_pair(DMA_COUNT, size);
  while (size--) *to++ = in8(card + DATA);
}

static void reply(int size) {
  copy(0, frame + 6, 6);
  copy(6, mac, 6);
  set_pair(DMA_ADDRESS, SEND_BUFFER << 8);
  set_pair(DMA_COUNT, size);
  for (int at = 0; at < size; at++) out8(card + DATA, frame[at]);
  set_pair(SEND_COUNT, size);
  out8(card + COMMAND, SEND);
}

static void put_checksum(int at, int from, int end, uint32_t sum) {
  put(at, 2, 0);
  for (; from < end; from++) sum += frame[from] << (from % 2 ? 0 : 8);
  while (sum >> 16) sum = (sum & 0xffff) + (sum >> 16);
  put(at, 2, ~sum);
}

static void serve_tcp(void) {
  int flags = frame[FLAGS], start = PORTS + (frame[TCP_LENGTH] >> 4) * 4, end = PAYLOAD;
  int size = IP + get(IP_LENGTH, 2) - start, consumed = size + !!(flags & (SYN | FIN));
  if (flags & RST || !consumed) return;
  if (size) {
    const char *status = respond((char *)frame + start);
    end = append(append(append(end, "HTTP/1.0 "), status), "\r\nContent-Length: 0\r\n\r\n");
  }
  swap_neighbors(SEQUENCE, 4);
  put(ACKNOWLEDGED, 4, get(ACKNOWLEDGED, 4) + consumed);
  frame[TCP_LENGTH] = (PAYLOAD - PORTS) / 4 << 4;
  frame[FLAGS] = ACK | (size ? FIN : flags & SYN);
  put(WINDOW, 2, sizeof frame);
  put(IP_LENGTH, 2, end - IP);
  put_checksum(IP_SUM, IP, PORTS, 0);
  put_checksum(TCP_SUM, SOURCE, end, TCP + end - PORTS);
  reply(end);
}

static void serve_frame(int size) {
  if (get(TYPE, 2) == ARP && get(ARP_OPERATION, 2) == 1 && is_own_address(ARP_TARGET + 6)) {
    put(ARP_OPERATION, 2, 2);
    copy(ARP_TARGET, frame + ARP_SENDER, 10);
    copy(ARP_SENDER, mac, 6);
    copy(ARP_SENDER + 6, address, 4);
    reply(size);
  } else if (get(TYPE, 2) == IPV4 && is_own_address(DESTINATION)) {
    swap_neighbors(SOURCE, 4);
    swap_neighbors(PORTS, 2);
    if (frame[PROTOCOL] == TCP) serve_tcp();
    if (frame[PROTOCOL] == UDP) reply(size);
  }
}

static bool has_frame(void) {
  out8(card + EVENTS, 0xff);
  out8(card + COMMAND, SECOND_BANK);
  uint8_t current = in8(card + CURRENT);
  out8(card + COMMAND, RUN);
  return current != next_page;
}

void serve_network(void) {
  while (has_frame()) {
    struct { uint8_t status, next_page; uint16_t size; } header;
    read_card(next_page << 8, (uint8_t *)&header, sizeof header);
    unsigned size = header.size - sizeof header;
    if (size <= sizeof frame) {
      read_card((next_page << 8) + sizeof header, frame, size);
      serve_frame(size);
    }
    next_page = header.next_page;
    out8(card + BOUNDARY, next_page);
  }
  asm volatile("cli");
  out8(0xa1, ~(1 << (interrupt - 8)));
}

static uint32_t read_pci(int slot, int offset) {
  out32(0xcf8, 1u << 31 | slot << 11 | offset);
  return in32(0xcfc);
}

bool start_network(void) {
  int slot = 0;
  while (read_pci(slot, PCI_ID) != NE2000)
    if (++slot == 32) return false;
  card = read_pci(slot, PCI_PORTS) & ~3;
  interrupt = read_pci(slot, PCI_INTERRUPT);
  *(volatile uint32_t *)(4 * (0x70 + interrupt - 8)) = (uint32_t)wake;
  out8(card + RING_START, RING_FIRST);
  out8(card + RING_STOP, RING_END);
  out8(card + BOUNDARY, RING_FIRST);
  out8(card + SEND_PAGE, SEND_BUFFER);
  out8(card + RECEIVE_MODE, ACCEPT_BROADCASTS);
  out8(card + EVENT_MASK, RECEIVED);
  for (int at = 0; at < 6; at++) read_card(2 * at, mac + at, 1);
  out8(card + COMMAND, STOPPED_SECOND_BANK);
  out8(card + CURRENT, RING_FIRST);
  for (int at = 0; at < 6; at++) out8(card + STATION + at, mac[at]);
  out8(card + COMMAND, RUN);
  /* A broadcast tells the switch where the guest is. */
  copy(6, "\xff\xff\xff\xff\xff\xff", 6);
  reply(60);
  return true;
}
