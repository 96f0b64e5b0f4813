using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Facts about a class that the serializer's contracts lack. Native AOT can hide any of them.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
internal static class ClassReflection
{
    public const string MayBeTrimmed = "If a member was trimmed, the class is refused with a message that names the cure.";

    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>False if a class can have members that reflection does not show.</summary>
    public static bool IsComplete => RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>The type and its base classes, the nearest first.</summary>
    public static IEnumerable<Type> LineOf(Type type)
    {
        for (var next = type; next is not null && next != typeof(object); next = next.BaseType) yield return next;
    }

    public static bool IsScalar(Type type) => type.IsValueType || type == typeof(string);

    /// <summary>True for a type of .NET, to which an application cannot add a setter or an attribute.</summary>
    public static bool IsOfFramework(Type type) => type.FullName?.StartsWith("System.", StringComparison.Ordinal) == true;

    public static Type[] InterfacesOf(Type type) => type.GetInterfaces();

    public static IEnumerable<FieldInfo> FieldsOf(Type type) => LineOf(type).SelectMany(one => one.GetFields(Own));

    public static IEnumerable<MemberInfo> PublicMembersOf(Type type) =>
        type.GetMembers(BindingFlags.Instance | BindingFlags.Public).Where(member => member is not ConstructorInfo);

    /// <summary>All constructors except the one that copies a record.</summary>
    public static IEnumerable<ConstructorInfo> ConstructorsOf(Type type) =>
        type.GetConstructors(Own).Where(one => one.GetParameters() is not [var only] || only.ParameterType != type);

    public static bool IsAutomatic(PropertyInfo property) =>
        BackingFieldOf(property) is not null || property.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    /// <summary>True if a member can be assigned after its object was created.</summary>
    public static bool CanChange(ICustomAttributeProvider? member) => member is PropertyInfo { SetMethod: { } setter }
        ? setter.ReturnParameter.GetRequiredCustomModifiers() is []
        : member is FieldInfo { IsInitOnly: false };

    /// <summary>True if a getter is known to ignore its object, as in <c>Version => 2</c>.</summary>
    public static bool IsLiteral(MethodInfo getter)
    {
        const byte loadThis = 0x02;
        const int loadAndReturnBytesMax = 6;
        if (!IsComplete || getter.GetMethodBody()?.GetILAsByteArray() is not { } code) return false;
        return code.Length <= loadAndReturnBytesMax ? code[0] != loadThis : !code.Contains(loadThis);
    }

    /// <summary>In a positional record, the compiler puts a mark on the parameter. That may be the one of a base record.</summary>
    public static bool HasMark(JsonPropertyInfo property, Type mark)
    {
        if (property.AssociatedParameter?.AttributeProvider?.IsDefined(mark, inherit: true) == true) return true;
        if (property.AttributeProvider is not MemberInfo member) return false;

        return Attribute.IsDefined(member, mark) || property.DeclaringType.GetConstructors(Own)
            .SelectMany(constructor => constructor.GetParameters())
            .Any(parameter => parameter.Name == member.Name && parameter.IsDefined(mark));
    }

    public static FieldInfo? BackingFieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Own);

    /// <summary>For <c>Lines</c>, that is <c>_lines</c>, <c>lines</c>, <c>m_lines</c>, or a parameter of the primary constructor.</summary>
    public static FieldInfo? FieldNamedAfter(PropertyInfo property)
    {
        string[] names = [property.Name, $"_{property.Name}", $"m_{property.Name}", $"<{property.Name}>P"];
        return FieldsOf(property.DeclaringType!).FirstOrDefault(one => names.Contains(one.Name, StringComparer.OrdinalIgnoreCase));
    }

    public static object? DefaultOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    public static Type? DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : null;

    /// <summary>Calls a method. Its exceptions keep their type.</summary>
    public static object? Call(MethodInfo method, object target, params object?[] arguments) =>
        method.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
}
