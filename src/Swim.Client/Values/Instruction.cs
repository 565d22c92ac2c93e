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
internal readonly record struct Instruction(OpCode Code, MemberInfo? Member)
{
    private const byte LongCodeMark = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(static field => (OpCode)field.GetValue(null)!).ToDictionary(static code => code.Value);

    /// <summary>Decodes a method's instructions. Returns an empty list if the method has no readable body.</summary>
    public static List<Instruction> Of(MethodBase? method)
    {
        var body = RuntimeFeature.IsDynamicCodeSupported ? method?.GetMethodBody()?.GetILAsByteArray() ?? [] : [];
        var steps = new List<Instruction>();
        for (var at = 0; at < body.Length;)
        {
            var code = Codes[body[at] == LongCodeMark ? BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(at)) : body[at]];
            var operand = body.AsSpan(at + code.Size);
            var namesMember = code.OperandType is OperandType.InlineField or OperandType.InlineMethod;
            steps.Add(new Instruction(code, namesMember ? Resolve(method!, BinaryPrimitives.ReadInt32LittleEndian(operand)) : null));
            RemoveProbe(steps);
            at += code.Size + SizeOf(code.OperandType, operand);
        }

        return steps;
    }

    /// <summary>
    /// Returns true if the opcode's name starts with one of the prefixes. For example, <c>ldc</c> matches <c>ldc.i4.1</c>.
    /// </summary>
    public bool Is(params ReadOnlySpan<string> families)
    {
        foreach (var family in families)
        {
            if (Code.Name!.StartsWith(family, StringComparison.Ordinal)) return true;
        }

        return false;
    }

    /// <summary>Returns true if the instruction assigns the field.</summary>
    public bool Stores(FieldInfo field) => Code == OpCodes.Stfld && Member?.HasSameMetadataDefinitionAs(field) == true;

    // Removes the probe that a code coverage tool inserts before each statement. With probes, no getter would appear to just return its
    // field.
    private static void RemoveProbe(List<Instruction> steps)
    {
        var length = steps switch
        {
            [.., _, var call] when call.IsOf("Coverlet.Core.Instrumentation") => 2,
            [.., var hits, _, _, _, var store] when hits.IsOf("Microsoft.CodeCoverage") && store.Is("stind") => 5,
            // When it runs as a profiler, Microsoft's tool writes to a fixed address instead.
            [.., var address, _, var store] when store.Is("stind.i1") && address.Is("ldc.i8") => 3,
            _ => 0,
        };
        steps.RemoveRange(steps.Count - length, length);
    }

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            var own = method.IsGenericMethod ? method.GetGenericArguments() : null;
            return method.Module.ResolveMember(token, method.DeclaringType?.GenericTypeArguments, own);
        }
        catch (Exception fault) when (fault is ArgumentException or TypeLoadException or IOException or MissingMemberException)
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

    private bool IsOf(string space) => Member?.DeclaringType?.Namespace?.StartsWith(space, StringComparison.Ordinal) == true;
}
