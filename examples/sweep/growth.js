// The years until a population of 100 has doubled, if some leave every year.
function mapValue({ rate, leaving }) {
  let population = 100;
  let years = 0;
  while (population < 200) {
    population = population * (1 + rate) - leaving;
    years += 1;
  }
  return { years };
}
