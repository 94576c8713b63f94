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
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that the decisions of a partition depend on nothing but their events. */
class PureCoreTest {
    private static final String PARTITION = "io.millrace.replication.partition";
    private static final JavaClasses REPLICATION = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.millrace.replication");

    /** The state machine, and all classes of its module that it uses, also through others. */
    private static final Set<JavaClass> CORE = usedBy(REPLICATION.get(PARTITION + ".PartitionStateMachine"));

    private static Set<JavaClass> usedBy(JavaClass root) {
        Set<JavaClass> found = new HashSet<>();
        Deque<JavaClass> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            JavaClass next = pending.remove();
            if (REPLICATION.contain(next.getName()) && found.add(next)) {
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
                .check(REPLICATION.that(describe("core", CORE::contains)));
    }

    @Test
    void coreHasNoSynchronizedOrVolatileMembers() {
        assertThat(CORE).extracting(JavaClass::getSimpleName).contains("Followers", "ReplicaComparison");
        assertThat(CORE.stream().flatMap(type -> type.getMembers().stream()))
                .noneMatch(member -> member.getModifiers().contains(JavaModifier.SYNCHRONIZED)
                        || member.getModifiers().contains(JavaModifier.VOLATILE));
    }
}
