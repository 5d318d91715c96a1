/** Members exchange the reason for a failed operation only as text, so this text must not be reworded. */
export function maintenanceRefusal(target: string): string {
  return `${target} was stopped for maintenance, so its power is not cut; start it, or check that it runs no resources and run crm fence confirm ${target}`;
}
