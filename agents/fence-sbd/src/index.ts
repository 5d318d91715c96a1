export { agent, externalAgent } from './agent.ts';
