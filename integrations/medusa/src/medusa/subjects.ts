/**
 * Medusa does not tell its inventory module which fulfillment or return an adjustment is for, and equal ones cannot be
 * told apart in its tables. So the module wraps the adjusting step of these workflows, and adds the id to its context.
 */
import { CANCEL_WORKFLOW, FULFILL_WORKFLOW, RETURN_WORKFLOW, type StepContext } from "./workflows";

interface StepArguments {
  /** Medusa passes it to every service that the step calls. */
  context: StepContext;
  /** The workflow's input. */
  payload: { fulfillment_id?: string; return_id?: string };
  /** The results of the earlier steps. */
  invoke: Record<string, { output?: { output?: { id?: string } } }>;
}

export interface Step {
  invoke: (args: StepArguments) => Promise<unknown>;
}

const ADJUST_STEP = "adjust-inventory-levels-step";
const CREATE_STEP = "create-fulfillment-workflow-as-step";
const SUBJECTS: Record<string, (args: StepArguments) => string | undefined> = {
  [FULFILL_WORKFLOW]: ({ invoke }) => invoke[CREATE_STEP]?.output?.output?.id,
  [CANCEL_WORKFLOW]: ({ payload }) => payload.fulfillment_id,
  [RETURN_WORKFLOW]: ({ payload }) => payload.return_id,
};
const wrapped = new WeakSet<Step>();

/** `findStep` throws if Medusa has no such step. */
export function passSubjects(findStep: (workflow: string, step: string) => Step): void {
  findStep(FULFILL_WORKFLOW, CREATE_STEP);
  for (const [workflow, subjectOf] of Object.entries(SUBJECTS)) {
    const step = findStep(workflow, ADJUST_STEP);
    const { invoke } = step;
    if (!wrapped.has(step)) {
      wrapped.add(step);
      step.invoke = (args) => {
        args.context.holdfastSubject = subjectOf(args);
        return invoke(args);
      };
    }
  }
}
