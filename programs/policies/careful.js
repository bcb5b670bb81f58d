// Prefers proven volunteers with a long record. Newcomers can still help.
function weight(volunteer) {
  if (volunteer.engine === "unknown") return 0;
  const byRecord = volunteer.record >= 100 ? 8 : volunteer.record >= 10 ? 4 : 1;
  return volunteer.proven ? 4 * byRecord : byRecord;
}
