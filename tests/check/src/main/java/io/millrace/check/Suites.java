package io.millrace.check;

import io.millrace.check.TestClass.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Assigns each test method to a suite, by the rules in {@code tests/check/suites.txt}. That file describes their syntax. */
final class Suites {
    private static final String SYSTEM_TAG = "system";

    private enum Verb {
        CHECK,
        SYSTEM,
        RELEASE,
        AGAIN,
        OPTIONS,
        BEFORE
    }

    private record Rule(Verb verb, String subject, List<String> arguments) {
        boolean assignsSuite() {
            return verb == Verb.CHECK || verb == Verb.SYSTEM || verb == Verb.RELEASE;
        }

        /** Returns the tests and modules that the rule names. */
        Stream<String> patterns() {
            return switch (verb) {
                case OPTIONS -> Stream.empty();
                case BEFORE -> Stream.concat(Stream.of(subject), arguments.stream());
                case CHECK, SYSTEM, RELEASE, AGAIN -> Stream.of(subject);
            };
        }
    }

    private record Assignment(Suite suite, List<String> properties) {}

    private final List<Rule> rules = new ArrayList<>();

    /** Parses the rules, and replaces {@code $SEED} in them. */
    Suites(List<String> lines, long seed) {
        for (String line : lines) {
            String text = line.replaceFirst("(^|\\s)#.*", "").strip();
            if (!text.isEmpty()) {
                add(List.of(text.replace("$SEED", Long.toString(seed)).split("\\s+", -1)), line);
            }
        }
    }

    private void add(List<String> words, String line) {
        Verb verb = Stream.of(Verb.values())
                .filter(each -> each.name().equalsIgnoreCase(words.getFirst()) && words.size() > 1)
                .findFirst()
                .orElseThrow(() ->
                        invalid(line, "Start it with check, system, release, again, options or before, and a name."));
        var rule = new Rule(verb, words.get(1), words.subList(2, words.size()));
        if (verb != Verb.BEFORE && !rule.arguments().stream().allMatch(each -> each.startsWith("-D"))) {
            throw invalid(line, "Only -D options may follow the name.");
        }
        if (verb == Verb.OPTIONS
                && Stream.of(Suite.values()).noneMatch(each -> each.label().equals(rule.subject()))) {
            throw invalid(line, "Name a suite: check, system or release.");
        }
        if (rule.assignsSuite() && assignment(rule.subject()::equals).isPresent()) {
            throw invalid(line, "An earlier line assigns this test to a suite. Delete one of them.");
        }
        rules.add(rule);
    }

    private static InvalidSelectionException invalid(String line, String advice) {
        return new InvalidSelectionException("suites.txt has the invalid line '" + line + "'. " + advice);
    }

    /**
     * Fails if a rule names nothing, or several classes.
     *
     * @param sources all modules' test sources and scripts, without methods
     * @param discovered those that this run has looked at
     */
    void validate(List<TestClass> sources, List<TestClass> discovered) {
        rules.stream().flatMap(Rule::patterns).forEach(pattern -> {
            String name = TestClass.classOf(pattern);
            var classes = sources.stream().filter(each -> each.isNamed(name)).toList();
            if (classes.size() > 1) {
                throw new InvalidSelectionException("suites.txt names " + pattern + ", which matches "
                        + classes.stream().map(TestClass::name).toList() + ". Add the package.");
            }
            boolean isDiscovered = discovered.stream().anyMatch(each -> each.isNamed(name));
            if ((isDiscovered ? discovered : sources)
                    .stream().noneMatch(each -> each.isCoveredBy(isDiscovered ? pattern : name))) {
                throw new InvalidSelectionException(
                        "suites.txt names " + pattern + ", which does not exist. Correct or delete the line.");
            }
        });
    }

    /** Returns the jobs of a run, without their preparations. */
    List<Job> jobs(List<TestClass> tests, Options options) {
        var jobs = tests.stream().flatMap(test -> jobs(test, options)).toList();
        for (String pattern : options.only()) {
            if (jobs.stream().noneMatch(job -> job.test().isCoveredBy(pattern))) {
                throw new InvalidSelectionException("No test is named " + pattern
                        + options.suite()
                                .map(suite -> " in the suite " + suite.label())
                                .orElse("") + ".");
            }
        }
        return jobs;
    }

    private Stream<Job> jobs(TestClass test, Options options) {
        Map<List<String>, List<Method>> byProperties = new LinkedHashMap<>();
        for (Method method : test.methods()) {
            if (isRequested(test, method, options.only())) {
                runs(test, method, options.suite())
                        .distinct()
                        .forEach(properties -> byProperties
                                .computeIfAbsent(properties, _ -> new ArrayList<>())
                                .add(method));
            }
        }
        return byProperties.entrySet().stream()
                .map(each -> new Job(
                        new TestClass(test.module(), test.name(), each.getValue()),
                        Stream.of(suiteProperties(options.suite()), each.getKey(), options.properties())
                                .flatMap(List::stream)
                                .toList(),
                        preparationsOf(test)));
    }

    /** A preparation runs only for the jobs that need it, or by its name. */
    private boolean isRequested(TestClass test, Method method, List<String> only) {
        if (only.isEmpty()) {
            return rules(Verb.BEFORE).noneMatch(rule -> test.isNamed(rule.subject()));
        }
        return only.stream().anyMatch(pattern -> covers(pattern, test, method));
    }

    private static boolean covers(String pattern, TestClass test, Method method) {
        return test.module().equals(pattern) || test.isNamed(pattern) || test.isNamed(pattern, method);
    }

    /** Returns the options of each run that the method has in the suite. */
    private Stream<List<String>> runs(TestClass test, Method method, Optional<Suite> suite) {
        Assignment assignment = assignment(test, method);
        var own = Stream.of(assignment.properties())
                .filter(_ -> suite.isEmpty() || suite.get().includes(assignment.suite()));
        var again = rules(Verb.AGAIN)
                .filter(rule -> suite.equals(Optional.of(Suite.RELEASE)) && covers(rule.subject(), test, method))
                .map(Rule::arguments);
        return Stream.concat(own, again);
    }

    private Assignment assignment(TestClass test, Method method) {
        Suite byTag = method.tags().contains(SYSTEM_TAG) ? Suite.SYSTEM : Suite.CHECK;
        return assignment(pattern -> test.isNamed(pattern, method))
                .or(() -> assignment(test::isNamed))
                .or(() -> assignment(test.module()::equals))
                .orElse(new Assignment(byTag, List.of()));
    }

    private Optional<Assignment> assignment(Predicate<String> subject) {
        return rules.stream()
                .filter(rule -> rule.assignsSuite() && subject.test(rule.subject()))
                .map(rule -> new Assignment(Suite.of(rule.verb().name()), rule.arguments()))
                .findFirst();
    }

    /** Named tests without a suite get the options of the gate. */
    private List<String> suiteProperties(Optional<Suite> suite) {
        return rules(Verb.OPTIONS)
                .filter(rule -> Suite.of(rule.subject()) == suite.orElse(Suite.SYSTEM))
                .flatMap(rule -> rule.arguments().stream())
                .toList();
    }

    private Set<String> preparationsOf(TestClass test) {
        return rules(Verb.BEFORE)
                .filter(rule -> rule.arguments().stream().anyMatch(test::isCoveredBy))
                .map(Rule::subject)
                .collect(Collectors.toSet());
    }

    /** Adds the scripts that the jobs wait for. */
    static List<Job> withPreparations(List<Job> jobs) {
        var preparations = jobs.stream()
                .flatMap(job -> job.after().stream())
                .distinct()
                .filter(name -> jobs.stream().noneMatch(job -> job.test().name().equals(name)))
                .map(name -> new Job(TestClass.script(name), List.of(), Set.of()));
        return Stream.concat(preparations, jobs.stream()).toList();
    }

    private Stream<Rule> rules(Verb verb) {
        return rules.stream().filter(rule -> rule.verb() == verb);
    }
}
