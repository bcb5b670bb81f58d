// What volunteers compute: how far a ball flies against air resistance.

export interface Throw {
  /** In degrees. */
  angle: number;
  /** Backspin lifts the ball, but takes energy from its speed. From 0 to 1. */
  spin: number;
}

const GRAVITY = 9.81;
const DRAG = 0.005;
const LIFT = 0.15;
const STEP_SECONDS = 0.01;

/** Returns the distance in metres. */
export default function distance({ angle, spin }: Throw): number {
  const startSpeed = 50 * Math.sqrt(1 - spin * spin);
  let speedX = startSpeed * Math.cos((angle * Math.PI) / 180);
  let speedY = startSpeed * Math.sin((angle * Math.PI) / 180);

  let x = 0;
  for (let y = 0; y >= 0; y += speedY * STEP_SECONDS) {
    const drag = DRAG * Math.hypot(speedX, speedY);
    const lift = LIFT * spin;
    speedX -= (drag * speedX + lift * speedY) * STEP_SECONDS;
    speedY -= (drag * speedY - lift * speedX + GRAVITY) * STEP_SECONDS;
    x += speedX * STEP_SECONDS;
  }
  return x;
}
