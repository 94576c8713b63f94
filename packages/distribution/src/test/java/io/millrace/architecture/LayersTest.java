package io.millrace.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the rules of ARCHITECTURE.md: which modules may use which, and the names of classes. */
class LayersTest {
    private static final Pattern IMPORT = Pattern.compile("import (?:static )?io\\.millrace\\.(\\w+)");
    private static final Pattern MAIN_DEPENDENCY =
            Pattern.compile("millrace-(\\w+)</artifactId>\\s*(?:<scope>provided</scope>\\s*)?</dependency>");

    /** The modules that each module may use, as in the table of ARCHITECTURE.md. It may also use whatever those may use. */
    private static final Map<String, List<String>> BUILDS_ON = Map.ofEntries(
            entry("system", List.of()),
            entry("protocol", List.of("system")),
            entry("storage", List.of("protocol")),
            entry("metadata", List.of("protocol")),
            entry("api", List.of("metadata")),
            entry("client", List.of("api")),
            entry("quorum", List.of("metadata")),
            entry("remote", List.of("storage", "metadata")),
            entry("replication", List.of("remote")),
            entry("coordinator", List.of("storage", "metadata")),
            entry("security", List.of("metadata")),
            entry("broker", List.of("replication", "coordinator", "security", "quorum", "api")),
            entry("queues", List.of("broker")),
            entry("restore", List.of("broker")),
            entry("teams", List.of("broker")),
            entry("insight", List.of("queues")),
            entry("admin", List.of("broker")),
            entry("network", List.of("broker")),
            entry("http", List.of("security")),
            entry("formats", List.of()),
            entry("monitoring", List.of("network", "http", "admin", "insight")),
            entry("registry", List.of("broker", "http", "formats")),
            entry("find", List.of("broker", "formats")),
            entry("console", List.of("network", "http", "formats", "insight")),
            entry("rest", List.of("network", "http", "formats", "insight")),
            entry(
                    "server",
                    List.of("console", "rest", "registry", "monitoring", "standby", "teams", "restore", "find")),
            entry("standby", List.of("broker", "migration")),
            entry("migration", List.of("client", "remote", "formats")),
            entry("sql", List.of("client", "formats")),
            entry("tables", List.of("sql", "remote")),
            entry("connect", List.of("monitoring", "migration")),
            entry("cli", List.of("server", "migration", "tables", "connect")));

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/io/millrace/check/")) // runs this test
            .importPackages("io.millrace");

    static Stream<String> modules() {
        return BUILDS_ON.keySet().stream().sorted();
    }

    @Test
    void tableListsAllModules() {
        Set<String> found = new TreeSet<>();
        for (JavaClass type : CLASSES) {
            found.add(type.getPackageName().split("\\.", -1)[2]);
        }

        assertThat(found).containsExactlyInAnyOrderElementsOf(BUILDS_ON.keySet());
    }

    @ParameterizedTest
    @MethodSource("modules")
    void moduleUsesOnlyAllowedModules(String module) {
        Set<String> allowed = withModulesBelow(module).collect(Collectors.toSet());
        String[] others = modules()
                .filter(other -> !allowed.contains(other))
                .map(LayersTest::packages)
                .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(packages(module))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(others)
                .because(module + " may use only " + allowed)
                .allowEmptyShould(true)
                .check(CLASSES);
    }

    /** A feature enters the core only through the interfaces that {@code server} wires. The other users show it or call it. */
    @ParameterizedTest
    @CsvSource({
        "admin, monitoring",
        "restore, server",
        "teams, server",
        "find, server",
        "standby, cli",
        "queues, insight monitoring rest"
    })
    void featureIsUsedOnlyByTheWiringAndByItsViews(String feature, String views) {
        noClasses()
                .that()
                .resideOutsideOfPackages(Stream.of((feature + " server " + views).split(" ", -1))
                        .map(LayersTest::packages)
                        .toArray(String[]::new))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(packages(feature))
                .check(CLASSES);
    }

    @Test
    void commandsUseNoClassOfTheBroker() {
        noClasses()
                .that()
                .resideInAPackage(packages("cli"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(packages("broker"))
                .because("the requests and responses of operations are in api")
                .check(CLASSES);
    }

    /** Reads the sources, because a class file does not show all uses of constants. */
    @ParameterizedTest
    @MethodSource("modules")
    void moduleDeclaresExactlyTheModulesThatItUses(String module) throws IOException {
        Path directory = Path.of("../../product", module);
        Set<String> used = new TreeSet<>();
        try (var files = Files.walk(directory.resolve("src/main/java"))) {
            for (Path source : files.filter(Files::isRegularFile).toList()) {
                used.addAll(modulesIn(source, IMPORT));
            }
        }
        used.remove(module);
        assertThat(modulesIn(directory.resolve("pom.xml"), MAIN_DEPENDENCY)).containsExactlyInAnyOrderElementsOf(used);
    }

    private static List<String> modulesIn(Path file, Pattern pattern) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Stands in for the compiler's warning about restricted methods, which is off because of these two classes. */
    @Test
    void onlyTwoClassesCallNativeFunctions() {
        noClasses()
                .that(not(name("io.millrace.storage.disk.Libc")))
                .and(not(name("io.millrace.server.warmup.CompilerThreads")))
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.foreign\\.(Linker|SymbolLookup)")
                .check(CLASSES);
    }

    /** The cache of remote records has files of batches of its own. It shares the classes for such files, and no state of a log. */
    @Test
    void otherModulesUseOnlyTheFacadeOfStorage() {
        var internals = resideInAnyPackage("io.millrace.storage.*..")
                .and(resideOutsideOfPackages("io.millrace.storage.verification", "io.millrace.storage.inspect"))
                .and(not(name("io.millrace.storage.store.LogDirectories")));
        noClasses()
                .that(resideOutsideOfPackages("io.millrace.storage..", "io.millrace.remote.read"))
                .should()
                .dependOnClassesThat(internals)
                .because(
                        "other modules use storage through io.millrace.storage, .verification, .inspect and LogDirectories")
                .check(CLASSES);
        noClasses()
                .that(resideInAnyPackage("io.millrace.remote.read"))
                .should()
                .dependOnClassesThat(internals
                        .and(resideOutsideOfPackages("io.millrace.storage.disk"))
                        .and(not(nameStartingWith("io.millrace.storage.segment.BatchCursor"))))
                .because("the cache uses only storage.disk and BatchCursor besides the facade")
                .check(CLASSES);
    }

    @Test
    void requestHandlersAreInApiPackages() {
        classes()
                .that()
                .haveSimpleNameEndingWith("Handler")
                .and()
                .areTopLevelClasses()
                .and()
                .areAssignableTo("io.millrace.broker.api.ApiHandler")
                .should()
                .resideInAnyPackage("io.millrace.broker.api..", "io.millrace.queues..", "io.millrace.monitoring.api")
                .check(CLASSES);
    }

    /** Besides {@code ConsoleView}, pages may use only values and functions that give no access to the broker. */
    @Test
    void consolePagesReachTheBrokerOnlyThroughConsoleView() {
        String allowed = String.join(
                "|",
                "console\\.(view|topics|records|groups|cluster|access|schemas|flow)\\..*",
                "console\\.ConsoleRoutes\\$.*",
                "formats\\..*",
                "network\\.user\\.ThrottledException",
                "protocol\\.(RecordBatchFormat|LeaderClient|operation\\..*|ConnectTopics|records\\..*)",
                "api\\..*",
                "metadata\\.(TopicImage|PartitionImage|BrokerRegistration|InternalTopics|config\\.UrlSecrets|balance\\.).*",
                "metadata\\.team\\.TeamLimits",
                "broker\\.api\\.RequestStats",
                "insight\\.(verdict|change)\\..*",
                "system\\.Sha256",
                "metadata\\.access\\.QuotaKey",
                "metadata\\.move\\.(MovePlan|MoveRequest).*",
                "security\\.(sasl\\.Passwords|acl\\.(SubjectAcls|Principals|AclPatterns|InvisibleCharacters))",
                "insight\\.activity\\.PartitionStates",
                "insight\\.lag\\.(StartPoint.*|LeaderLogs\\$Range|ConsumerLag\\$PartitionLag|LagTotal|GroupPosition|OffsetWriter.*)");

        noClasses()
                .that(resideInAnyPackage("io.millrace.console.*..")
                        .and(resideOutsideOfPackages("io.millrace.console.gateway"))
                        .or(name("io.millrace.console.ConsoleRoutes")))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.millrace..")
                        .and(not(nameMatching("(\\[L)?io\\.millrace\\.(" + allowed + ")")))) // also arrays of them
                .because("ConsoleView applies the user's ACLs, quotas and audit")
                .check(CLASSES);
    }

    @Test
    void onlyTheHttpModuleOpensHttpPorts() {
        noClasses()
                .that()
                .resideOutsideOfPackage(packages("http"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty.handler.codec.http..")
                .check(CLASSES);
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.sun.net.httpserver..")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.millrace.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** The broker uses Kafka's clients only as a standby, except for two enums that are part of the protocol. */
    @Test
    void onlyToolsUseKafkaClients() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        packages("cli"),
                        packages("client"),
                        packages("migration"),
                        packages("standby"),
                        packages("sql"),
                        packages("tables"),
                        packages("connect"),
                        packages("server.embedded"))
                .should()
                .dependOnClassesThat(resideInAnyPackage("org.apache.kafka.clients..")
                        .and(not(name("org.apache.kafka.clients.admin.AlterConfigOp$OpType")))
                        .and(not(name("org.apache.kafka.clients.admin.ScramMechanism"))))
                .check(CLASSES);
    }

    /** The jars of the worker are on the class path of {@code millrace connect} only. */
    @Test
    void onlyTheWorkerAndItsCommandsUseKafkaConnect() {
        noClasses()
                .that()
                .resideOutsideOfPackages(packages("connect"), packages("cli.connect"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages("connect"), "org.apache.kafka.connect..")
                .check(CLASSES);
    }

    @Test
    void onlyTablesAndTheirCommandUseIceberg() {
        noClasses()
                .that()
                .resideOutsideOfPackages(packages("tables"), packages("cli.table"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.iceberg..")
                .because("a broker never loads it")
                .check(CLASSES);
    }

    @Test
    void nothingUsesTheLibrariesThatKafkaShades() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka.shaded..")
                .because("any release of Kafka can change or remove them")
                .check(CLASSES);
    }

    @Test
    void onlyNetworkHttpAndCliUseSockets() {
        noClasses()
                .that(resideOutsideOfPackages(packages("network"), packages("http"), packages("cli")))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.channel..", "io.netty.bootstrap..", "io.netty.handler..")
                .check(CLASSES);
    }

    @Test
    void onlyTheExportOfMetricsUsesMicrometer() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.millrace.monitoring.metrics.export")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.micrometer..", "io.prometheus..")
                .because("a broker starts without loading it")
                .check(CLASSES);
    }

    @Test
    void nothingUsesVirtualThreads() {
        noClasses()
                .should()
                .accessTargetWhere(target(nameMatching("ofVirtual|startVirtualThread|newVirtualThreadPerTaskExecutor")))
                .because("they can deadlock while classes are loaded (decision 0032)")
                .check(CLASSES);
    }

    @Test
    void onlyCliWritesToTheConsole() {
        noClasses()
                .that()
                .resideOutsideOfPackages(packages("cli"), packages("server.logging"), packages("server.embedded"))
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(CLASSES);
    }

    @Test
    void simpleClassNamesAreUnique() {
        Map<String, List<String>> bySimpleName = topLevelClasses()
                .collect(Collectors.groupingBy(
                        JavaClass::getSimpleName,
                        TreeMap::new,
                        Collectors.mapping(JavaClass::getPackageName, Collectors.toList())));
        bySimpleName.values().removeIf(packages -> packages.size() == 1);

        assertThat(bySimpleName).isEmpty();
    }

    private static Stream<String> withModulesBelow(String module) {
        return Stream.concat(
                Stream.of(module),
                BUILDS_ON.getOrDefault(module, List.of()).stream().flatMap(LayersTest::withModulesBelow));
    }

    private static Stream<JavaClass> topLevelClasses() {
        return CLASSES.stream()
                .filter(JavaClass::isTopLevelClass)
                .filter(type -> !type.getSimpleName().equals("package-info"));
    }

    private static String packages(String module) {
        return "io.millrace." + module + "..";
    }
}
