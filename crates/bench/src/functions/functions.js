// Three small jobs. `functions.py` has the same, and there is a program in Rust for each.

// The first line of a task names its job.
function mapLines([job, ...lines]) {
  // The benchmark sees this note when the task has ended.
  console.error(job);
  return { nothing, words, table, primes }[job](lines);
}

const nothing = () => [];

// Counts how often each word occurs.
function words(lines) {
  const counts = new Map();
  for (const line of lines) {
    for (const word of line.toLowerCase().match(/[a-z0-9]+/g) ?? []) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  return [...counts.keys()].sort().map((word) => `${word}\t${counts.get(word)}`);
}

// Describes columns of numbers.
function table([header, ...rows]) {
  const columns = header
    .split(",")
    .map((name) => ({ name, minimum: Infinity, maximum: -Infinity, sum: 0 }));
  for (const row of rows) {
    row.split(",").forEach((cell, at) => {
      const column = columns[at];
      const number = Number(cell);
      if (number < column.minimum) column.minimum = number;
      if (number > column.maximum) column.maximum = number;
      column.sum += number;
    });
  }
  const count = rows.length;
  return [
    "column\tnumbers\ttexts\tempty\tminimum\tmaximum\tsum\tmean",
    ...columns.map(({ name, minimum, maximum, sum }) =>
      [name, count, 0, 0, minimum, maximum, sum, sum / count].join("\t"),
    ),
  ];
}

// Finds primes with the sieve of Eratosthenes, as often as the line says.
function primes([rounds]) {
  let checksum = 0n;
  for (let round = 0; round < Number(rounds); round++) {
    const limit = 2_000_000 + Number(checksum % 1_000n);
    const isComposite = new Uint8Array(limit);
    let count = 0;
    let largest = 0;
    for (let number = 2; number < limit; number++) {
      if (isComposite[number]) continue;
      count++;
      largest = number;
      for (let multiple = number * number; multiple < limit; multiple += number) {
        isComposite[multiple] = 1;
      }
    }
    const found = (BigInt(count) << 32n) | BigInt(largest);
    checksum = BigInt.asUintN(64, checksum * 31n + found);
  }
  return [checksum.toString(16).padStart(16, "0")];
}
