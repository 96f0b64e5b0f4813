using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace GossipCluster.Client;

/// <summary>Finds getters that read the clock. Their stored values go stale without any write.</summary>
/// <remarks>It looks for the tokens of calls, without decoding the code. A wrong guess would have to name a clock by chance.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Without the code, a getter counts as one that reads no clock.")]
internal static class ClockReads
{
    private const byte Call = 0x28;
    private const byte CallVirtual = 0x6F;

    // The second byte of the instruction that makes a lambda.
    private const byte LoadFunction = 0x06;
    private const byte MethodTable = 0x06;
    private const byte ReferenceTable = 0x0A;
    private const byte GenericMethodTable = 0x2B;
    private const int MethodsMax = 200;

    private static readonly ConditionalWeakTable<StoredMember, StrongBox<bool>> Known = [];

    public static bool AreIn(StoredMember member) => Known.GetOrAdd(member, static one => new StrongBox<bool>(
        ClassReflection.IsComplete && one.Access == MemberAccess.Computed
        && one.Property.AttributeProvider is PropertyInfo { GetMethod: { } getter } && AreIn(getter, seen: []))).Value;

    private static bool AreIn(MethodBase method, HashSet<MethodBase> seen)
    {
        if (IsClock(method)) return true;

        var isOfApplication = method.DeclaringType is { } type && !ClassReflection.IsOfFramework(type);
        return isOfApplication && seen.Count < MethodsMax && seen.Add(method) && CalledBy(method).Any(called => AreIn(called, seen));
    }

    private static bool IsClock(MethodBase method) => method.DeclaringType == typeof(TimeProvider)
        ? method.Name is nameof(TimeProvider.GetUtcNow) or nameof(TimeProvider.GetLocalNow)
        : method.Name is "get_Now" or "get_UtcNow" or "get_Today" && (method.IsStatic || method.IsAbstract);

    private static IEnumerable<MethodBase> CalledBy(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var ofType = method.DeclaringType!.GenericTypeArguments;
        var ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
        return
            from place in Enumerable.Range(0, Math.Max(0, code.Length - sizeof(int)))
            where code[place] is Call or CallVirtual or LoadFunction
            where code[place + sizeof(int)] is MethodTable or ReferenceTable or GenericMethodTable
            let called = ClassSamples.OrNull(() => method.Module.ResolveMethod(BitConverter.ToInt32(code, place + 1), ofType, ofMethod))
            where called is not null
            select called;
    }
}
