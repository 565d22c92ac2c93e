using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Swim.Client.Values;

/// <summary>
/// Inspects a type's IL to find out which fields its properties expose and its constructors assign. Swim uses this to restore read-only
/// properties that System.Text.Json writes but doesn't read, and to find data that would be lost.
/// </summary>
internal static class BackingFields
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // The methods that return all elements of a collection unchanged.
    private static readonly HashSet<string> ViewMethods =
    [
        ".ctor", "AsReadOnly", "AsEnumerable", "ToArray", "ToList", "ToHashSet", "ToImmutableArray", "ToImmutableList",
        "ToImmutableHashSet", "ToImmutableDictionary",
    ];

    /// <summary>Returns the field whose value a member exposes unchanged, or null if the member is computed.</summary>
    public static FieldInfo? Of(MemberInfo? member)
    {
        if (member is not PropertyInfo { GetMethod: { } getter } property) return member as FieldInfo;
        if (getter.IsDefined(typeof(CompilerGeneratedAttribute)) && AutoPropertyFieldOf(property) is { } automatic) return automatic;
        var instructions = ILInstruction.Decode(getter);
        var fields = instructions.Select(static instruction => instruction.Member).OfType<FieldInfo>().Distinct().ToList();
        if (fields is not [{ IsStatic: false } field]) return null;
        var isCollection = IsCollection(property.PropertyType) && IsCollection(field.FieldType);
        if (!isCollection && property.PropertyType != field.FieldType) return null;
        return instructions.TrueForAll(instruction => IsPassThrough(instruction) || (isCollection && IsCollectionView(instruction)))
            ? field
            : null;
    }

    /// <summary>Returns true if the getter only returns the field or a view of all its elements, possibly as another type.</summary>
    public static bool Returns(PropertyInfo property, FieldInfo field) => Of(property)?.HasSameMetadataDefinitionAs(field)
        ?? (ILInstruction.Decode(property.GetMethod) is var instructions
            && instructions.Select(static instruction => instruction.Member).OfType<FieldInfo>().Distinct().ToList() is [var only]
            && only.HasSameMetadataDefinitionAs(field) && (IsCollection(property.PropertyType) || !property.PropertyType.IsValueType)
            && instructions.TrueForAll(static step => IsPassThrough(step) || IsCollectionView(step) || step.Is("ldnull")));

    /// <summary>
    /// Returns the instance fields that a getter reads, including through other members. A field that the getter also assigns is a cache,
    /// and is omitted.
    /// </summary>
    public static IEnumerable<FieldInfo> ReadBy(MemberInfo? member, Type type)
    {
        if (member is not PropertyInfo { GetMethod: { } getter }) return [];
        var instructions = AccessesOf([getter], type);
        return instructions.Select(static instruction => instruction.Member).OfType<FieldInfo>().Distinct()
            .Where(field => !field.IsStatic && !instructions.Exists(instruction => instruction.Stores(field)));
    }

    /// <summary>Returns true if the field is assigned by a getter, <c>GetHashCode</c> or <c>ToString</c>.</summary>
    public static bool IsCache(FieldInfo field, Type type) => !field.IsInitOnly && !field.IsPublic
        && field.DeclaringType!.GetMethods(DeclaredMembers).Any(method => method.GetParameters() is []
            && (method.IsSpecialName || method.Name is nameof(GetHashCode) or nameof(ToString)) && Fills(method, field, type));

    /// <summary>Returns the properties that fill a cache, except those that leave it to another one of them.</summary>
    public static List<PropertyInfo> GettersOf(FieldInfo cache, List<PropertyInfo> properties, Type type)
    {
        var filling = properties.FindAll(property =>
            property.GetMethod is { } getter && getter.GetParameters() is [] && Fills(getter, cache, type));
        return filling.FindAll(property => !AccessesOf([property.GetMethod!], type).Exists(instruction =>
            filling.Exists(other => other != property && instruction.Member?.HasSameMetadataDefinitionAs(other.GetMethod!) == true)));
    }

    /// <summary>Returns true if the constructor assigns its parameter to the field unchanged, as a positional record's does.</summary>
    public static bool IsAssignedFrom(FieldInfo field, ConstructorInfo? constructor, int position) =>
        constructor is not null && AssignmentsIn(constructor, field).ToList() is [var instructions]
        && instructions.FindAll(static instruction => !instruction.Is("nop")) is [{ LoadedArgument: 0 }, var value]
        && value.LoadedArgument == position + 1 && OnlyAssigns(constructor);

    /// <summary>Returns true if an initializer or a constructor of the type assigns the member.</summary>
    public static bool IsInitialized(MemberInfo? member, Type? type) => type is not null
        && (IsInitialized(member, type.BaseType) || ConstructorsOf(type).Any(constructor => IsAssignedBy(member, constructor)));

    public static bool IsAssignedBy(MemberInfo? member, ConstructorInfo? constructor)
    {
        var (field, setter) = (Of(member), (member as PropertyInfo)?.SetMethod);
        return ILInstruction.Decode(constructor).Exists(instruction => (field is not null && instruction.Stores(field))
            || (setter is not null && instruction.Member?.HasSameMetadataDefinitionAs(setter) == true));
    }

    /// <summary>
    /// Returns true for a read-only number or string that deserialization recomputes. That is so if the only constructor computes it from
    /// constants, or from its parameters if it is the constructor that the deserializer calls (<paramref name="jsonConstructor"/>).
    /// </summary>
    public static bool IsRecomputed(FieldInfo field, ConstructorInfo? jsonConstructor)
    {
        var isScalar = Type.GetTypeCode(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType) != TypeCode.Object;
        if (!field.IsInitOnly || !isScalar || ConstructorsOf(field.DeclaringType!).ToList() is not [var only]) return false;
        var isUsed = jsonConstructor?.HasSameMetadataDefinitionAs(only) == true;
        if (field.DeclaringType!.IsValueType && !isUsed) return false;
        // Skip the first `ldarg` of the assignment, which loads `this`.
        return AssignmentsIn(only, field).ToList() is [var instructions]
            && instructions.SkipWhile(static instruction => !instruction.Is("ldarg")).Skip(1)
            .All(instruction => instruction.Is("ldarg")
                ? isUsed
                : !instruction.Is("ldloc", "ldsfld", "ldfld", "call", "newobj") || IsArithmetic(instruction));
    }

    /// <summary>
    /// Returns true if every constructor that assigns the field creates a new collection, so that no other object shares it.
    /// </summary>
    public static bool IsUnshared(FieldInfo field) =>
        ConstructorsOf(field.DeclaringType!).SelectMany(constructor => AssignmentsIn(constructor, field)).ToList() is [_, ..] assignments
        && assignments.TrueForAll(static instructions => instructions.Exists(static instruction => instruction.Is("newobj"))
            && !instructions[^1].Is("ldsfld", "ldfld", "ldarg")
            && instructions[^1].Member is not MethodInfo { Name: not ("Add" or "set_Item") });

    // A `Lazy<T>` is filled by reading it, and a reference also by passing it with `ref`.
    private static bool Fills(MethodInfo method, FieldInfo field, Type type) => AccessesOf([method], type).Exists(instruction =>
        instruction.Member!.HasSameMetadataDefinitionAs(field)
        && (instruction.Is("stfld") || DataFields.IsLazyValue(field.FieldType)
            || (!field.FieldType.IsValueType && instruction.Is("ldflda"))));

    // Returns false if the constructor has a branch, or runs anything that could change its arguments or the fields that it has assigned.
    private static bool OnlyAssigns(ConstructorInfo constructor) =>
        ILInstruction.Decode(constructor).TrueForAll(instruction => instruction.Member switch
        {
            ConstructorInfo called when instruction.Code == OpCodes.Call => OnlyAssigns(called),
            ConstructorInfo created => created.GetParameters() is [] || DataFields.IsFramework(created.DeclaringType!),
            MethodInfo called => called.IsStatic && called.GetParameters() is [],
            FieldInfo field => field.IsStatic
                || (!instruction.Is("ldfld") && field.DeclaringType!.HasSameMetadataDefinitionAs(constructor.DeclaringType!)),
            _ => !instruction.Is("starg", "ldarga", "stelem", "ldelema") && instruction.Code.FlowControl != FlowControl.Cond_Branch,
        });

    // Returns the instructions that use the type's own members, in these methods and in the methods of the type that they call.
    private static List<ILInstruction> AccessesOf(MethodInfo[] methods, Type type)
    {
        var (instructions, seen, pending) = (new List<ILInstruction>(), methods.ToHashSet(), new Stack<MethodInfo>(methods));
        while (pending.TryPop(out var method))
        {
            var onThisType = ILInstruction.Decode(method)
                .FindAll(instruction => instruction.Member?.DeclaringType?.IsAssignableFrom(type) == true);
            instructions.AddRange(onThisType);
            foreach (var called in onThisType.Select(static instruction => instruction.Member).OfType<MethodInfo>().Where(seen.Add))
                pending.Push(called);
        }

        return instructions;
    }

    private static FieldInfo? AutoPropertyFieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", DeclaredMembers);

    private static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    // Returns true for an instruction that only passes a field's value on. A debug build returns through a local variable and a branch.
    private static bool IsPassThrough(ILInstruction instruction) =>
        instruction.Is("nop", "ldarg.0", "ldfld", "stloc", "ldloc", "ret") || instruction.Code == OpCodes.Br_S
            || instruction.Code == OpCodes.Br;

    // Returns true for an instruction that wraps or copies a collection, or creates it at its first use.
    private static bool IsCollectionView(ILInstruction instruction) =>
        instruction.Member is MethodBase called
            ? ViewMethods.Contains(called.Name)
            : instruction.Is("box", "dup", "brtrue", "pop", "stfld");

    private static bool IsArithmetic(ILInstruction instruction) =>
        instruction.Member?.DeclaringType is { } type && (type == typeof(decimal) || type == typeof(string) || type == typeof(Math));

    // Omits the copy constructor that every record has.
    private static IEnumerable<ConstructorInfo> ConstructorsOf(Type type) => type.GetConstructors(DeclaredMembers)
        .Where(constructor => constructor.GetParameters() is not [var only] || only.ParameterType != type);

    // Returns the instructions of each assignment to the field: those since the previous field assignment, or since the base constructor's
    // call.
    private static IEnumerable<List<ILInstruction>> AssignmentsIn(ConstructorInfo constructor, FieldInfo field)
    {
        var instructions = new List<ILInstruction>();
        foreach (var instruction in ILInstruction.Decode(constructor))
        {
            if (instruction.Stores(field)) yield return instructions;
            if (instruction.Code == OpCodes.Stfld || (instruction.Code == OpCodes.Call && instruction.Member is ConstructorInfo))
                instructions = [];
            else instructions.Add(instruction);
        }
    }
}
