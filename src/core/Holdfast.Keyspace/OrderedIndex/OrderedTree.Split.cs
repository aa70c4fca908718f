namespace Holdfast.Keyspace;

/// <content>Growing.</content>
internal sealed unsafe partial class OrderedTree<TOrder>
{
    // With less room in the neighbour, both leaves would soon be full again.
    private const int MinRoomToShare = 6;

    // Moves records of a full leaf to a neighbour. Splits alone would leave leaves 69% full under random inserts.
    private bool TryShareLeaf(ref TreePath path, int index)
    {
        if (path.Depth == 0 || IsAtEnd(index))
        {
            return false;
        }

        ref TreePath.Step step = ref path[path.Depth - 1];
        TreeInner* parent = step.Inner;
        int roomBefore = step.Index > 0 ? TreeLeaf.Capacity - parent->ChildAt(step.Index - 1)->Count : 0;
        int roomAfter = step.Index + 1 < parent->Node.Count ? TreeLeaf.Capacity - parent->ChildAt(step.Index + 1)->Count : 0;
        if (Math.Max(roomBefore, roomAfter) < MinRoomToShare)
        {
            return false;
        }

        int at = roomBefore > roomAfter ? step.Index - 1 : step.Index;
        ShiftRecords(step, at, toLeft: (parent->ChildAt(at + 1)->Count - parent->ChildAt(at)->Count) / 2);
        return true;
    }

    // Moves records to a leaf from the next one, or the other way if their number is negative.
    private void ShiftRecords(in TreePath.Step step, int index, int toLeft)
    {
        TreeInner* parent = step.Inner;
        var left = (TreeLeaf*)parent->ChildAt(index);
        var right = (TreeLeaf*)parent->ChildAt(index + 1);
        TreeLeaf* giver = toLeft > 0 ? right : left;
        int cut = toLeft > 0 ? toLeft : left->Node.Count + toLeft;
        Separator.Free(heap, parent->SeparatorAt(index + 1));
        parent->SetSeparator(index + 1, Separator.Between(heap, TOrder.KeyOf((*giver)[cut - 1]), TOrder.KeyOf((*giver)[cut])));

        // A leaf may skip only what all its keys share. So the wider leaf changes before the move, and the narrower one after it.
        int leftSkip = parent->FencesOf(index, step.Fences).CommonPrefix;
        int rightSkip = parent->FencesOf(index + 1, step.Fences).CommonPrefix;
        if (toLeft > 0)
        {
            left->Reskip<TOrder>(leftSkip);
            right->MoveFirstTo<TOrder>(toLeft, left);
            right->Reskip<TOrder>(rightSkip);
        }
        else
        {
            right->Reskip<TOrder>(rightSkip);
            left->MoveLastTo<TOrder>(-toLeft, right);
            left->Reskip<TOrder>(leftSkip);
        }
    }

    private static bool IsAtEnd(int index) => index is 0 or TreeLeaf.Capacity;

    private void SplitLeaf(ref TreePath path, int index, Record record)
    {
        TreeLeaf* left = path.Leaf;
        TreeLeaf* right = TreeLeaf.Create(heap);
        right->Next = left->Next;
        left->Next = right;

        // A key at an end is likely one of a rising or falling run: leave the others together, and the run fills its leaves.
        int cut = IsAtEnd(index) ? index : TreeLeaf.Capacity / 2;
        right->Node.Skip = left->Node.Skip;
        left->MoveTo<TOrder>(cut, right);
        if (index < cut || cut == 0)
        {
            left->Insert<TOrder>(index, record);
        }
        else
        {
            right->Insert<TOrder>(index - cut, record);
        }

        Separator* separator = Separator.Between(
            heap, TOrder.KeyOf((*left)[left->Node.Count - 1]), TOrder.KeyOf((*right)[0]));
        left->Reskip<TOrder>(path.LeafFences.Narrow(null, separator).CommonPrefix);
        right->Reskip<TOrder>(path.LeafFences.Narrow(separator, null).CommonPrefix);
        InsertChild(ref path, path.Depth - 1, (TreeNode*)left, separator, (TreeNode*)right);
    }

    // Adds a node, split off another at the depth beneath, to the inner node at a depth, which is split first when it is full.
    private void InsertChild(ref TreePath path, int depth, TreeNode* left, Separator* separator, TreeNode* right)
    {
        if (depth < 0)
        {
            TreeInner* root = TreeInner.Create(heap, left->Level + 1);
            root->Insert(0, null, left);
            root->Insert(1, separator, right);
            _root = (TreeNode*)root;
            return;
        }

        TreePath.Step step = path[depth];
        if (step.Inner->Node.Count < TreeInner.SplitAt)
        {
            step.Inner->Insert(step.Index + 1, separator, right);
            return;
        }

        int index = step.Index + 1;
        int count = step.Inner->Node.Count;
        int cut = index == count ? count - 1 : count / 2;
        TreeInner* sibling = TreeInner.Create(heap, step.Inner->Node.Level);
        Separator* raised = step.Inner->MoveTo(cut, sibling, before: null);
        step.Inner->Reskip(step.Fences.Narrow(null, raised).CommonPrefix);
        sibling->Reskip(step.Fences.Narrow(raised, null).CommonPrefix);
        if (index <= cut)
        {
            step.Inner->Insert(index, separator, right);
        }
        else
        {
            sibling->Insert(index - cut, separator, right);
        }

        InsertChild(ref path, depth - 1, (TreeNode*)step.Inner, raised, (TreeNode*)sibling);
    }
}
