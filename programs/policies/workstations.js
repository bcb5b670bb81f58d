// Admits only native volunteers that are not slow and offer at least 1 GiB for a task.
function weight(volunteer) {
  if (volunteer.kind !== "native" || volunteer.speed === "slow") return 0;
  if (volunteer.memory_mib < 1024) return 0;
  return volunteer.speed === "fast" ? 4 : 1;
}
