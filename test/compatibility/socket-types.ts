/**
 * Compile-time check that the current methods accept every request of a 0.1.0 client and return every field that it
 * reads, including fields that a test cluster never produces.
 */
import type { Methods } from '@holdfast/ipc';
import type { ReleasedMethods } from './released/methods.ts';

type Name = keyof ReleasedMethods;
type ReleasedRequests = { [Each in Name]: ReleasedMethods[Each]['params'] };
type ReleasedAnswers = { [Each in Name]: ReleasedMethods[Each]['result'] };
type Requests = { [Each in Name]: Methods[Each]['params'] };
type Answers = { [Each in Name]: Methods[Each]['result'] };

export const takeReleasedRequests = (released: ReleasedRequests): Requests => released;

export const answerReleasedClients = (today: Answers): ReleasedAnswers => today;
