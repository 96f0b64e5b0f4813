using System.Text;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Operations on text, as tests write them.</summary>
internal static class OperationShortcuts
{
    extension(Operation)
    {
        public static Operation.UpdateSet RemoveFromSet(params string[] elements) => new([], Operation.Utf8(elements));

        public static Operation.Assign AssignText(string value) => new(Encoding.UTF8.GetBytes(value));

        public static Operation.UpdateMap UpdateField(DataType type, string name, Operation operation) =>
            new([new FieldUpdate(FieldName.Of(type, name), operation)], []);

        public static Operation.UpdateMap RemoveField(DataType type, string name) => new([], [FieldName.Of(type, name)]);
    }
}
