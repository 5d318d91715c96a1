export { type ExplanationCounts } from './checks/explanations.ts';
export { type SimulationTimeSpent } from './host-setup.ts';
export { PLANTED_BUGS, drawPlan, type PlantedBug, type SimulationChoice } from './plan.ts';
export { RING_SIMULATOR_BUGS } from './ring/planted-ring-bugs.ts';
export { simulateRing, type RingVerdict } from './ring/simulate-ring.ts';
export { simulateCluster, type SimulationVerdict } from './simulate.ts';
