// What `area.ts` imports.

export const square = (n: number): number => n * n;
