// Volunteers run this for each row. A missing cell is null.
function mapValue(row) {
  return { city: row.city, rain: row.rain ?? 0 };
}

// Your machine runs this once, on all their answers.
function reduceValues(rows) {
  const totals = new Map();
  for (const { city, rain } of rows) {
    totals.set(city, (totals.get(city) ?? 0) + rain);
  }
  return Array.from(totals, ([city, rain]) => ({ city, rain }));
}
