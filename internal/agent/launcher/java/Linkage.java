package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Checks that the launcher fits this release of ZooKeeper. Java would report a missing method only when it is
 * first called, and would never report a method that no longer overrides anything.
 */
final class Linkage {
    private static final String SERVER = "org.apache.zookeeper.server.";
    /** Classes of ZooKeeper, each with the overridden methods that it must call. A new overload would bypass the launcher. */
    private static final String[][] CALLERS = {
        {"ContainerManager", "getContainers", "getTtls"},
        {"DataTree", "createNode", "deleteNode", "setData", "setACL", "serializeNodes", "processTxn"},
        {"FinalRequestProcessor", "checkACL", "processTxn"},
        {"NIOServerCnxn", "sendResponse", "sendBuffer"},
        {"NettyServerCnxn", "sendBuffer", "close"},
        {"PrepRequestProcessor", "checkACL"},
        {"ServerCnxn", "sendResponse", "enableRecv", "disableRecv"},
        {"SyncRequestProcessor", "append", "commit", "rollLog", "getTxnCount", "getTxnSize"},
        {"ZooKeeperServer", "processTxn", "addCommittedProposal", "fastForwardDataBase", "setupRequestProcessors"},
        {"ZooKeeperServer", "evaluateResponse", "isComplete", "getAuthorizationID", "createSessionTracker", "createSession"},
        {"persistence.FileSnap", "serializeZxidDigest", "deserializeZxidDigest"},
        {"persistence.FileTxnSnapLog", "serialize", "processTxn"},
        {"quorum.Leader", "loadData", "setAcceptedEpoch", "setCurrentEpoch", "setZabState"},
        {"quorum.Learner", "readPacket", "deserializeSnapshot", "truncateLog", "setSyncMode", "setAcceptedEpoch", "setCurrentEpoch", "getLastLoggedZxid", "getTouchSnapshot"},
        {"quorum.LearnerHandler", "isTxnLogSyncEnabled", "waitForEpochAck", "processAck", "touch"},
        {"quorum.ProposalRequestProcessor", "propose"},
        {"quorum.QuorumPeer", "makeLeader", "makeFollower", "makeObserver", "setLeader", "setFollower", "setObserver", "loadDataBase"},
        {"quorum.QuorumPeerMain", "getQuorumPeer", "setZKDatabase", "setCnxnFactory", "setSecureCnxnFactory"},
    };

    private final Map<Class<?>, Map<String, Member>> declared = new HashMap<>();
    private final Set<String> overrides = new HashSet<>();

    private Linkage() {}

    static void check() throws IOException, ReflectiveOperationException {
        Linkage linkage = new Linkage();
        try (ZipFile jar = new ZipFile(new File(Linkage.class.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName().replace(".class", "").replace('/', '.');
                if (entry.getName().endsWith(".class") && !name.equals(Main.LOG4J_LAYOUT)) {
                    Class<?> type = load(name);
                    linkage.checkOverrides(type);
                    linkage.checkReferences(type);
                }
            }
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
        for (String[] caller : CALLERS) {
            linkage.checkCaller(caller);
        }
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, Linkage.class.getClassLoader());
    }

    /** In a subclass, the launcher makes an instance method public or protected only to override one. */
    private void checkOverrides(Class<?> type) throws NoSuchMethodException {
        if (type.isInterface() || type.getSuperclass() == Object.class) {
            return;
        }
        for (Method method : type.getDeclaredMethods()) {
            if (!has(method, Modifier.PUBLIC | Modifier.PROTECTED) || has(method, Modifier.STATIC) || method.isSynthetic()) {
                continue;
            }
            String key = keyOf(method);
            Member inherited = findInherited(type, key);
            if (!isVisible(inherited, type) || has(inherited, Modifier.STATIC)) {
                throw new NoSuchMethodException(type.getName() + "." + method.getName() + " overrides nothing in this release");
            }
            overrides.add(key);
        }
    }

    /** A method that a class inherits from ZooKeeper is referenced under the name of that class. */
    private void checkReferences(Class<?> type) throws IOException, ReflectiveOperationException {
        for (ClassReferences.Reference used : ClassReferences.of(type.getName())) {
            boolean fromLibrary = used.owner.startsWith("org.apache.") || used.owner.startsWith("dev.zkensemble.");
            if (fromLibrary && !isVisible(find(load(used.owner), used.member), type)) {
                throw new NoSuchMethodException(used.owner + "." + nameOf(used.member) + " is missing or has changed in this release");
            }
        }
    }

    private void checkCaller(String[] caller) throws IOException, NoSuchMethodException {
        Set<String> called = new HashSet<>();
        for (ClassReferences.Reference used : ClassReferences.of(SERVER + caller[0])) {
            if (overrides.contains(used.member)) {
                called.add(nameOf(used.member));
            }
        }
        for (int i = 1; i < caller.length; i++) {
            if (!called.contains(caller[i])) {
                throw new NoSuchMethodException(caller[0] + " does not call the launcher's " + caller[i] + " in this release");
            }
        }
    }

    private static boolean isVisible(Member member, Class<?> from) {
        if (member == null) {
            return false;
        }
        Class<?> owner = member.getDeclaringClass();
        if (has(member, Modifier.PRIVATE)) {
            return owner == from;
        }
        boolean inherited = has(member, Modifier.PROTECTED) && owner.isAssignableFrom(from);
        return has(member, Modifier.PUBLIC) || inherited || owner.getPackage() == from.getPackage();
    }

    private static boolean has(Member member, int modifiers) {
        return (member.getModifiers() & modifiers) != 0;
    }

    private Member find(Class<?> type, String key) {
        Member member = declared.computeIfAbsent(type, Linkage::membersOf).get(key);
        return member != null || key.startsWith("<init>") ? member : findInherited(type, key);
    }

    private Member findInherited(Class<?> type, String key) {
        Member member = type.getSuperclass() == null ? null : find(type.getSuperclass(), key);
        for (Class<?> implemented : type.getInterfaces()) {
            member = member != null ? member : find(implemented, key);
        }
        return member;
    }

    private static Map<String, Member> membersOf(Class<?> type) {
        Map<String, Member> members = new HashMap<>();
        for (Field field : type.getDeclaredFields()) {
            members.put(field.getName() + ":" + descriptor(field.getType()).substring("()".length()), field);
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            members.put("<init>:" + descriptor(void.class, constructor.getParameterTypes()), constructor);
        }
        for (Method method : type.getDeclaredMethods()) {
            members.put(keyOf(method), method);
        }
        return members;
    }

    private static String keyOf(Method method) {
        return method.getName() + ":" + descriptor(method.getReturnType(), method.getParameterTypes());
    }

    private static String nameOf(String key) {
        return key.substring(0, key.indexOf(':'));
    }

    private static String descriptor(Class<?> result, Class<?>... parameters) {
        return MethodType.methodType(result, parameters).toMethodDescriptorString();
    }
}
