/** The entry point for the built-in agents that read XML. It is separate so that other agents do not load the parser. */
export { readNodeStates } from './node-states.ts';
export { readXmlTags } from './xml-tags.ts';
