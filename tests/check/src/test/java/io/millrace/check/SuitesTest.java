package io.millrace.check;

import static io.millrace.check.Fixtures.method;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuitesTest {
    private static final List<TestClass> TESTS = List.of(
            new TestClass("storage", "io.log.LogTest", List.of(method("quick"), method("slow", "system"))),
            new TestClass("clients", "io.java.ProduceIT", List.of(method("sends"), method("retries"))),
            TestClass.script("cache"));

    private static final String BASE_RULES = """
            # a comment
            system clients   # another one
            before cache clients
            """;

    private static Suites suites(String rules) {
        return new Suites((BASE_RULES + rules).lines().toList(), 77);
    }

    /** Returns a line for each job, with its methods and options. */
    private static List<String> run(String rules, String... options) {
        var arguments = new ArrayList<>(List.of("--seed=77", "--logs=logs"));
        arguments.addAll(List.of(options));
        return Suites.withPreparations(suites(rules).jobs(TESTS, Options.parse(arguments))).stream()
                .map(job -> Stream.concat(
                                job.test().methods().stream().map(TestClass.Method::name), job.properties().stream())
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void checkRunsUnitTestsWithoutTheTag() {
        assertThat(run("", "--suite=check")).containsExactly("quick");
    }

    @Test
    void gateRunsTheTestsOfCheckInTheSameJobs() {
        assertThat(run("", "--suite=system")).containsExactly("cache", "quick slow", "sends retries");
    }

    @Test
    void ruleForMethodWinsOverThoseForClassAndModule() {
        String rules = "release ProduceIT\ncheck java.ProduceIT#sends";

        assertThat(run(rules, "--suite=check")).containsExactly("cache", "quick", "sends");
        assertThat(run(rules, "--suite=release")).containsExactly("cache", "retries");
    }

    @ParameterizedTest
    @CsvSource({"check LogTest", "release LogTest#quick", "release clients", "again LogTest -Dseed=1", "release storage"
    })
    void eachMethodIsInTheGateOrInTheRelease(String rule) {
        var suites = new Suites(List.of(rule), 1);

        var methods = Stream.of("--suite=system", "--suite=release")
                .flatMap(suite -> suites.jobs(TESTS, Options.parse(List.of(suite, "--seed=1", "--logs=logs"))).stream())
                .flatMap(job -> job.test().methods().stream())
                .map(TestClass.Method::name);

        assertThat(methods).contains("quick", "slow", "sends", "retries", "cache");
    }

    @Test
    void releaseRepeatsTestsOfTheGateWithTheSeed() {
        String rules = "system LogTest#slow -Dseeds=5\nagain LogTest#slow -Dfirst=$SEED";

        assertThat(run(rules, "--suite=system")).contains("quick", "slow -Dseeds=5");
        assertThat(run(rules, "--suite=release")).containsExactly("slow -Dfirst=77");
    }

    @Test
    void optionsOfTheUserComeAfterThoseOfSuiteAndTest() {
        assertThat(run(
                        "options release -Dn=1\noptions system -Dn=0\nrelease LogTest -Dn=2",
                        "--suite=release",
                        "-Dn=3"))
                .containsExactly("quick slow -Dn=1 -Dn=2 -Dn=3");
    }

    @Test
    void namedTestsRunWhateverTheirSuiteIs() {
        assertThat(run("release ProduceIT", "--only=ProduceIT#retries,LogTest"))
                .containsExactly("cache", "quick slow", "retries");
    }

    @Test
    void rejectsNameThatSelectsNothing() {
        assertThatThrownBy(() -> run("", "--only=LogTest,ogTest")).hasMessage("No test is named ogTest.");
        assertThatThrownBy(() -> run("", "--suite=release", "--only=LogTest"))
                .hasMessage("No test is named LogTest in the suite release.");
    }

    @ParameterizedTest
    @CsvSource({
        "nightly LogTest, Start it with",
        "release, Start it with",
        "release LogTest ProduceIT, Only -D options",
        "options nightly -Dn=1, Name a suite",
        "release clients, An earlier line",
        "release GoneTest, does not exist",
        "release LogTest#gone, does not exist",
        "before gone clients, does not exist",
        "before cache gone, does not exist",
        "release ProduceIT, Add the package"
    })
    void rejectsInvalidRule(String rule, String message) {
        var sources = new ArrayList<>(TESTS);
        sources.add(new TestClass("clients", "io.go.ProduceIT", List.of()));

        assertThatThrownBy(() -> suites(rule).validate(sources, TESTS))
                .isInstanceOf(InvalidSelectionException.class)
                .hasMessageContaining(message);
    }

    @Test
    void acceptsRuleForMethodOfModuleThatIsNotBuilt() {
        var sources = new ArrayList<>(TESTS);
        sources.add(new TestClass("packages", "io.ImageTest", List.of()));

        suites("release ImageTest#starts").validate(sources, TESTS);
    }
}
