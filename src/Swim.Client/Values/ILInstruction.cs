using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Swim.Client.Values;

/// <summary>
/// Represents one IL instruction of a compiled method, and decodes method bodies. Swim reads IL for facts that reflection doesn't offer,
/// such as which field a property exposes.
/// </summary>
/// <param name="Code">The operation.</param>
/// <param name="Member">The field or method that the instruction refers to, or null.</param>
internal readonly record struct ILInstruction(OpCode Code, MemberInfo? Member)
{
    private const byte TwoByteOpCodePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(static field => (OpCode)field.GetValue(null)!).ToDictionary(static code => code.Value);

    /// <summary>Gets the index of the argument that the instruction loads, or null. In an instance method, 0 is <c>this</c>.</summary>
    public int? LoadedArgument { get; private init; }

    /// <summary>Decodes a method's instructions. Returns an empty list if the method has no readable body.</summary>
    public static List<ILInstruction> Decode(MethodBase? method)
    {
        var body = RuntimeFeature.IsDynamicCodeSupported ? method?.GetMethodBody()?.GetILAsByteArray() ?? [] : [];
        var instructions = new List<ILInstruction>();
        for (var offset = 0; offset < body.Length;)
        {
            var code = Codes[body[offset] == TwoByteOpCodePrefix ? BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(offset)) : body[offset]];
            var operand = body.AsSpan(offset + code.Size);
            var namesMember = code.OperandType is OperandType.InlineField or OperandType.InlineMethod;
            var member = namesMember ? Resolve(method!, BinaryPrimitives.ReadInt32LittleEndian(operand)) : null;
            instructions.Add(new ILInstruction(code, member) { LoadedArgument = ArgumentOf(code, operand) });
            RemoveProbe(instructions);
            offset += code.Size + SizeOf(code.OperandType, operand);
        }

        return instructions;
    }

    /// <summary>
    /// Returns true if the opcode's name starts with one of the prefixes. For example, <c>ldc</c> matches <c>ldc.i4.1</c>.
    /// </summary>
    public bool Is(params ReadOnlySpan<string> prefixes)
    {
        foreach (var prefix in prefixes)
        {
            if (Code.Name!.StartsWith(prefix, StringComparison.Ordinal)) return true;
        }

        return false;
    }

    /// <summary>Returns true if the instruction assigns the field.</summary>
    public bool Stores(FieldInfo field) => Code == OpCodes.Stfld && Member?.HasSameMetadataDefinitionAs(field) == true;

    // Removes the probe that a code coverage tool inserts before each statement. With probes, no getter would appear to just return its
    // field.
    private static void RemoveProbe(List<ILInstruction> instructions)
    {
        var length = instructions switch
        {
            [.., _, var call] when call.RefersToNamespace("Coverlet.Core.Instrumentation") => 2,
            [.., var hits, _, _, _, var store] when hits.RefersToNamespace("Microsoft.CodeCoverage") && store.Is("stind") => 5,
            // When it runs as a profiler, Microsoft's tool writes to a fixed address instead.
            [.., var address, _, var store] when store.Is("stind.i1") && address.Is("ldc.i8") => 3,
            _ => 0,
        };
        instructions.RemoveRange(instructions.Count - length, length);
    }

    private static int? ArgumentOf(OpCode code, ReadOnlySpan<byte> operand) => code == OpCodes.Ldarg_S ? operand[0]
        : code.Value >= OpCodes.Ldarg_0.Value && code.Value <= OpCodes.Ldarg_3.Value ? code.Value - OpCodes.Ldarg_0.Value
        : null;

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            var methodTypeArguments = method.IsGenericMethod ? method.GetGenericArguments() : null;
            return method.Module.ResolveMember(token, method.DeclaringType?.GenericTypeArguments, methodTypeArguments);
        }
        catch (Exception exception) when (exception is ArgumentException or TypeLoadException or IOException or MissingMemberException)
        {
            // A method may refer to an assembly that the application doesn't have, on a path that never runs.
            return null;
        }
    }

    private static int SizeOf(OperandType kind, ReadOnlySpan<byte> operand) => kind switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 * (1 + BinaryPrimitives.ReadInt32LittleEndian(operand)),
        _ => 4,
    };

    private bool RefersToNamespace(string namespacePrefix) =>
        Member?.DeclaringType?.Namespace?.StartsWith(namespacePrefix, StringComparison.Ordinal) == true;
}
