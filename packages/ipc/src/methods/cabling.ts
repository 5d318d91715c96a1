/** The interfaces and cables that carry the networks of a node. */
import { count, flag, list, optional, record, text, texts } from '../schema-parts.ts';

const attachment = record({
  nic: text,
  subnet: optional(text),
  /** The lowest interfaces, each of which has one cable. */
  ports: texts,
  isBonded: flag,
});

export const cablingRecord = record({
  /** `ends` has the form `NODE=ADDRESS,NODE=ADDRESS`. */
  links: list(record({ number: count, attachment, ends: text })),
  /** Empty if a fence device needs no network. */
  fenceDevices: list(attachment),
  /** The floating addresses and the guests. */
  clients: list(record({ resource: text, attachment })),
  /** The volumes and databases, each with the addresses and guests that move with it. */
  replicas: list(record({ resource: text, attachment, services: texts })),
});
