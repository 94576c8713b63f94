package io.millrace.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the decisions of a partition, a follower and the quorum depend on nothing but their events. */
class PureCoreTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(
                    "io.millrace.replication",
                    "io.millrace.quorum.ratis.role",
                    "io.millrace.quorum.ratis.election",
                    "io.millrace.quorum.ratis.peer");

    /** The state machines, and all classes of those packages that they use, also through others. */
    private static final Set<JavaClass> CORE = usedBy(
            "replication.partition.PartitionStateMachine",
            "replication.follower.FollowerStateMachine",
            "quorum.ratis.role.RoleStateMachine",
            "quorum.ratis.peer.OlderCopies");

    private static Set<JavaClass> usedBy(String... roots) {
        Set<JavaClass> found = new HashSet<>();
        Deque<JavaClass> pending = new ArrayDeque<>();
        Stream.of(roots).forEach(name -> pending.add(CLASSES.get("io.millrace." + name)));
        while (!pending.isEmpty()) {
            JavaClass next = pending.remove();
            if (CLASSES.contain(next.getName()) && found.add(next)) {
                next.getDirectDependenciesFromSelf().forEach(use -> pending.add(use.getTargetClass()));
            }
        }
        return found;
    }

    @Test
    void coreUsesNoThreadsClocksOrIo() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.util.concurrent..", "java.time..", "java.io..", "java.nio.file..", "org.slf4j..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.(System|Thread)|.*\\.(Partition|PartitionShell|PartitionLog|LogStore)")
                .check(CLASSES.that(describe("core", CORE::contains)));
    }

    @Test
    void coreHasNoSynchronizedOrVolatileMembers() {
        assertThat(CORE)
                .extracting(JavaClass::getSimpleName)
                .contains("Followers", "ReplicaComparison", "EarlyElection");
        assertThat(CORE.stream().flatMap(type -> type.getMembers().stream()))
                .noneMatch(member -> member.getModifiers().contains(JavaModifier.SYNCHRONIZED)
                        || member.getModifiers().contains(JavaModifier.VOLATILE));
    }
}
