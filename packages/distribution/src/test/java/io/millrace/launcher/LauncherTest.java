package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.launcher.Sandbox.Finished;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LauncherTest extends LauncherFixture {
    @Test
    void buildsOnlyBeforeTheFirstStart() throws Exception {
        Finished first = sandbox.run(launcher, "start");
        Finished second = sandbox.run(launcher, "start");

        assertThat(first.err()).contains("building");
        assertThat(second.err()).isEmpty();
        assertThat(sandbox.callCount("mvn")).isEqualTo(1);
        assertThat(sandbox.callCount("java")).isEqualTo(2);
    }

    @Test
    void brokerHasTheProcessIdOfTheLauncher() throws Exception {
        Finished finished = sandbox.run(launcher, "start");

        assertThat(finished.out()).contains("pid=" + finished.pid() + " ");
    }

    @Test
    void buildsAgainAfterSourceChanged() throws Exception {
        sandbox.run(launcher, "start");
        sandbox.touchAfterBuild(sandbox.write("product/broker/src/main/java/Broker.java", "class Broker { }"));
        sandbox.run(launcher, "start");

        assertThat(sandbox.callCount("mvn")).isEqualTo(2);
    }

    @Test
    void buildsAgainAfterSourceWasDeleted() throws Exception {
        Path source = sandbox.write("product/broker/src/main/java/Deleted.java", "class Deleted {}");
        sandbox.run(launcher, "start");
        Files.delete(source);
        sandbox.touchAfterBuild(sandbox.clone.resolve("product/broker/src/main/java"));
        sandbox.run(launcher, "start");

        assertThat(sandbox.callCount("mvn")).isEqualTo(2);
    }

    @Test
    void doesNotBuildAfterOnlyTestsChanged() throws Exception {
        sandbox.run(launcher, "start");
        sandbox.touchAfterBuild(sandbox.write("product/broker/src/test/java/BrokerTest.java", "class BrokerTest {}"));
        sandbox.run(launcher, "start");

        assertThat(sandbox.callCount("mvn")).isEqualTo(1);
    }

    @Test
    void failedBuildPrintsErrorsAndDoesNotStart() throws Exception {
        Files.createFile(sandbox.root.resolve("broken"));
        Finished finished = sandbox.run(launcher, "start");

        assertThat(finished.exitCode()).isEqualTo(1);
        assertThat(finished.err()).contains("Broker.java:[1,7] not a statement").contains("build.log");
        assertThat(sandbox.callCount("java")).isZero();
    }

    @Test
    void buildsAgainAfterFailedBuild() throws Exception {
        Path broken = Files.createFile(sandbox.root.resolve("broken"));
        sandbox.run(launcher, "start");
        Files.delete(broken);

        assertThat(sandbox.run(launcher, "start").exitCode()).isZero();
    }

    @Test
    void buildsWithTheMavenWrapperIfMavenIsMissing(@TempDir Path bare) throws Exception {
        var withoutMaven = new Sandbox(bare.toRealPath());
        withoutMaven.withMavenAt(withoutMaven.clone.resolve("mvnw"), "3.10.3");

        Finished finished = withoutMaven.run(withoutMaven.clone.resolve("millrace"), "start");

        assertThat(finished.exitCode()).as(finished.err()).isZero();
        assertThat(withoutMaven.callCount("mvn")).isEqualTo(1);
    }

    @Test
    void buildsWithTheMavenWrapperIfMavenIsTooOld(@TempDir Path bare) throws Exception {
        var old = new Sandbox(bare.toRealPath()).withMaven("3.9.16");
        Path wrapper = old.clone.resolve("mvnw");
        old.withMavenAt(wrapper, "3.10.3");
        Files.writeString(wrapper, "touch wrapper.called\n", StandardOpenOption.APPEND);

        Finished finished = old.run(old.clone.resolve("millrace"), "start");

        assertThat(finished.exitCode()).as(finished.err()).isZero();
        assertThat(old.clone.resolve("wrapper.called")).exists();
    }

    @Test
    void missingJdkIsReportedWithInstallCommand() throws Exception {
        Path old = sandbox.fakeJdk("old", "17.0.15");
        Finished finished = sandbox.with("JAVA_HOME", old.toString()).run(launcher, "start");

        assertThat(finished.exitCode()).isEqualTo(1);
        assertThat(finished.err()).contains("needs a JDK 25").containsPattern("install it:\n  (brew|sudo apt|mkdir) ");
        assertThat(sandbox.callCount("mvn")).isZero();
    }

    @Test
    void prefersMillraceJavaHome() throws Exception {
        Path newer = sandbox.fakeJdk("newer", "26");
        sandbox.with("JAVA_HOME", "/nowhere").with("MILLRACE_JAVA_HOME", newer.toString());

        assertThat(sandbox.run(launcher, "start").exitCode()).isZero();
    }

    @Test
    void rejectsUnsuitableMillraceJavaHome() throws Exception {
        Finished finished = sandbox.with("MILLRACE_JAVA_HOME", "/nowhere").run(launcher, "start");

        assertThat(finished.exitCode()).isEqualTo(1);
        assertThat(finished.err()).contains("MILLRACE_JAVA_HOME=/nowhere");
    }

    @Test
    void findsSuitableJdkInUsualDirectories() throws Exception {
        sandbox.fakeJdk("jvms/jdk-17", "17.0.15");
        sandbox.fakeJdk("jvms/jdk-25", "25.0.3");
        sandbox.with("JAVA_HOME", "").with("MILLRACE_JDK_PLACES", "/nowhere:" + sandbox.root.resolve("jvms"));

        assertThat(sandbox.run(sandbox.clone.resolve("bin/find-jdk")).out().strip())
                .isEqualTo(sandbox.root.resolve("jvms/jdk-25").toString());
    }

    @Test
    void findsJdkOfHomebrewAndOfMacUser() throws Exception {
        String homebrew = "brew/opt/openjdk@99/libexec/openjdk.jdk/Contents/Home";
        String ofUser = "home/Library/Java/JavaVirtualMachines/temurin-99.jdk/Contents/Home";
        // No JDK of this machine is that new.
        Path script = sandbox.clone.resolve("bin/find-jdk");
        Files.writeString(script, Files.readString(script).replace("required=25", "required=99"));
        sandbox.with("HOMEBREW_PREFIX", sandbox.root.resolve("brew").toString()).without("MILLRACE_JDK_PLACES");

        for (String home : List.of(homebrew, ofUser)) {
            sandbox.fakeJdk(home, "99.0.1");
            assertThat(sandbox.run(script).out().strip())
                    .isEqualTo(sandbox.root.resolve(home).toString());
        }
    }

    @Test
    void worksThroughSymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(sandbox.root.resolve("m"), Path.of("clone/millrace"));

        assertThat(sandbox.run(link, "start").exitCode()).isZero();
    }

    @Test
    void passesArgumentsUnchanged() throws Exception {
        sandbox.run(launcher, "produce", "t", "--key", "a b");

        assertThat(sandbox.calls("java"))
                .singleElement()
                .asString()
                .endsWith("io.millrace.cli.Main produce t --key a b");
    }

    @Test
    void usesUtf8WithoutLocale() throws Exception {
        assertThat(sandbox.run(launcher, "start").out()).contains("locale=C.UTF-8");
    }

    @Test
    void usesEnglishSystemMessagesInEveryLocale() throws Exception {
        sandbox.with("LANG", "de_DE.UTF-8").with("LC_ALL", "de_DE.UTF-8");
        assertThat(sandbox.run(launcher, "start").out()).contains("locale=de_DE.UTF-8 messages=C");
    }

    @Test
    void passesJvmOptionsWithAsterisks() throws Exception {
        sandbox.with("MILLRACE_AOT", "");
        sandbox.with("MILLRACE_JAVA_OPTS", "-Xlog:gc*");
        sandbox.run(launcher, "topic");
        assertThat(sandbox.calls("java").getLast()).contains("-Xlog:aot*=off", "-Xlog:gc*");
    }

    @Test
    void alignsTheNetworkBuffersOfABroker() throws Exception {
        sandbox.run(launcher, "start");
        assertThat(sandbox.calls("java").getLast()).contains("-Dio.netty.allocator.directMemoryCacheAlignment=64");
    }

    @Test
    void usesTheOptimisingCompilerOnlyForCommandsThatMayMoveMuchData() throws Exception {
        Path small = sandbox.write("small", "x");
        Path large = sandbox.root.resolve("large");
        try (var sparse = new RandomAccessFile(large.toFile(), "rw")) {
            sparse.setLength(100_000_000);
        }
        for (String command :
                List.of("bench", "sql q", "consume t", "consume t -n 1 --where x", "produce t --file=" + large)) {
            sandbox.run(launcher, command.split(" ", -1));
            assertThat(sandbox.calls("java").getLast())
                    .contains("-Xms160m", "--enable-native-access")
                    .doesNotContain("TieredStopAtLevel");
        }
        for (String command :
                List.of("backup --help", "consume t --count=10", "produce t", "produce t --file " + small)) {
            sandbox.run(launcher, command.split(" ", -1));
            assertThat(sandbox.calls("java").getLast()).contains("TieredStopAtLevel=1");
        }
    }

    @Test
    void limitsTheYoungGenerationOfQueriesAndTheHeapOfContinuousOnes() throws Exception {
        sandbox.run(launcher, "sql", "q");
        assertThat(sandbox.calls("java").getLast()).contains("MaxNewSize");
        sandbox.run(launcher, "sql", "q", "--into=t");
        assertThat(sandbox.calls("java").getLast()).contains("MaxNewSize");
        assertThat(Integer.parseInt(sandbox.calls("java").getLast().replaceAll("(?s).*-Xmx(\\d+)m.*", "$1")))
                .isBetween(512, 2048);
    }

    @Test
    void leavesHeapAndCompilerOfACommandToTheUser() throws Exception {
        sandbox.with("MILLRACE_JAVA_OPTS", "-Xmx64m").run(launcher, "bench");
        assertThat(sandbox.calls("java").getLast()).doesNotContain("-Xms");
        sandbox.with("MILLRACE_JAVA_OPTS", "-XX:TieredStopAtLevel=1").run(launcher, "bench");
        assertThat(sandbox.calls("java").getLast()).doesNotContain("Threshold");
    }

    @Test
    void createsAotCacheOnce() throws Exception {
        sandbox.with("MILLRACE_AOT", "");
        sandbox.run(launcher, "start");
        sandbox.run(launcher, "start");

        assertThat(sandbox.calls("java")).hasSize(3);
        assertThat(sandbox.calls("java").get(0)).contains("-XX:AOTCacheOutput=").contains("AotTraining");
        assertThat(sandbox.calls("java").get(2)).contains("-XX:AOTCache=").contains("broker.aot");
    }

    @Test
    void neitherStoresNorLoadsMachineCodeInAotCache() throws Exception {
        sandbox.with("MILLRACE_AOT", "").run(launcher, "start");

        assertThat(sandbox.calls("java")).hasSize(2).allMatch(call -> call.contains("-XX:-AOTAdapterCaching"));
    }

    @Test
    void trainsWithoutSettingsOfTheUser() throws Exception {
        sandbox.with("MILLRACE_AOT", "").with("MILLRACE_JOIN", "127.0.0.1:1").run(launcher, "start");

        assertThat(sandbox.calls("join")).containsExactly("unset", "127.0.0.1:1");
    }

    /** The JVM would crash on a damaged cache. */
    @Test
    void letsTheJvmVerifyEachAotCache() throws Exception {
        sandbox.with("MILLRACE_AOT", "");
        sandbox.run(launcher, "start");
        assertThat(sandbox.calls("java").getLast()).contains("broker.aot", "+VerifySharedSpaces");
        sandbox.run(launcher, "topic");
        assertThat(sandbox.calls("java").getLast()).contains("millrace.aot", "+VerifySharedSpaces");
    }

    @Test
    void flushesAotCacheBeforeRenamingIt() throws Exception {
        sandbox.with("MILLRACE_AOT", "");
        sandbox.run(launcher, "topic");
        assertThat(String.join(",", sandbox.calls("sync"))).matches(".*/training\\.[^/]+/millrace\\.aot");
    }

    /** C2 would never compile methods in a cache from a JVM without C2. */
    @Test
    void createsAotCacheWithOptionsOfBrokerForEveryCommand() throws Exception {
        sandbox.with("MILLRACE_AOT", "");
        sandbox.run(launcher, "topic", "list");

        assertThat(sandbox.calls("java").get(0)).contains("AotTraining").doesNotContain("TieredStopAtLevel");
        assertThat(sandbox.calls("java").get(1)).contains("TieredStopAtLevel", "millrace.aot");
    }

    @Test
    void createsAotCacheAgainForAnotherJdk() throws Exception {
        sandbox.with("MILLRACE_AOT", "");
        sandbox.run(launcher, "start");
        sandbox.with("JAVA_HOME", sandbox.fakeJdk("newer", "26").toString()).run(launcher, "start");

        assertThat(sandbox.calls("java"))
                .filteredOn(call -> call.contains("AotTraining"))
                .hasSize(2);
    }

    @Test
    void installationRunsWithoutBuild() throws Exception {
        Path home = Files.createDirectories(sandbox.root.resolve("installed"));
        Files.createDirectories(home.resolve("bin"));
        Files.createFile(Files.createDirectories(home.resolve("lib")).resolve("a.jar"));
        Files.copy(launcher, home.resolve("bin/millrace"));
        Files.copy(sandbox.clone.resolve("bin/find-jdk"), home.resolve("bin/find-jdk"));
        Files.delete(sandbox.jdk.resolve("bin/javac"));

        Finished finished = sandbox.run(home.resolve("bin/millrace"), "start");

        assertThat(finished.exitCode()).isZero();
        assertThat(sandbox.callCount("mvn")).isZero();
        assertThat(sandbox.calls("java"))
                .singleElement()
                .asString()
                .contains(home.resolve("lib/a.jar").toString());
    }

    @Test
    void packagePrefersItsRuntimeAndCacheToJavaHome() throws Exception {
        Files.delete(sandbox.clone.resolve("pom.xml"));
        sandbox.write("lib/a.jar", "");
        sandbox.fakeJdk("clone/runtime", "25.0.1");
        Path cache = sandbox.write("runtime/broker.aot", "cache");

        sandbox.with("MILLRACE_AOT", "").run(Files.copy(launcher, sandbox.clone.resolve("bin/millrace")), "start");

        assertThat(sandbox.calls("java")).singleElement().asString().contains("-XX:AOTCache=" + cache);
    }

    @Test
    void reportsInstallationWithoutJars() throws Exception {
        Path home = sandbox.root.resolve("empty");
        Files.createDirectories(home.resolve("bin"));
        Files.copy(launcher, home.resolve("bin/millrace"));
        Files.copy(sandbox.clone.resolve("bin/find-jdk"), home.resolve("bin/find-jdk"));

        assertThat(sandbox.run(home.resolve("bin/millrace"), "start").err()).contains("incomplete");
    }
}
